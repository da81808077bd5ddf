package workers

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// Labels of Kubernetes nodes. Each pool has its own, because its image and runtime decide what it sees.
const (
	labelDevices  = "devices"
	labelMemory   = "memory-mib" // of the smallest device; missing without any
	labelVendor   = "vendor"
	labelRevision = "revision" // of the probe, and the Kubernetes node's boot
	labelProbed   = "probed"   // seconds since 1970
)

// probeAgain is for Kubernetes nodes without a device: drivers are often installed after the boot.
const probeAgain = 30 * time.Minute

func (p *poolPass) nodeLabel(name string) string {
	return p.name + "." + p.Namespace + ".opencl.smeshery.io/" + name
}

func (p *poolPass) numericLabel(m *corev1.Node, label string) int64 {
	n, _ := strconv.ParseInt(m.Labels[p.nodeLabel(label)], 10, 64) // 0 if it is missing
	return n
}

// minMemory is in MiB.
func (p *poolPass) minMemory() int64 { return max(1, p.pool.Spec.GPU.MinMemory.Value()>>20) }

// withDevice selects the Kubernetes nodes on which the probe has found devices with enough memory.
func (p *poolPass) withDevice() corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{
		Key: p.nodeLabel(labelMemory), Operator: corev1.NodeSelectorOpGt,
		Values: []string{strconv.FormatInt(p.minMemory()-1, 10)},
	}}}
}

// findDevices probes and counts the allowed Kubernetes nodes. It returns for how many workers they have devices, and a
// problem if they have none.
func (p *poolPass) findDevices(
	ctx context.Context, base *corev1.Pod, allowed nodeaffinity.RequiredNodeAffinity,
) (room int, err error) {
	var all corev1.NodeList
	if err := p.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	var candidates int
	var probing error
	for n := range all.Items {
		kubeNode := &all.Items[n]
		isAllowed, _ := allowed.Match(kubeNode) // an invalid term matches nothing, as in the scheduler
		if !isAllowed || p.snapshot.IsRevoked(kubeNode.Name) || !fits(base, kubeNode) {
			continue
		}
		candidates++
		if p.numericLabel(kubeNode, labelMemory) >= p.minMemory() {
			p.pool.Status.KubernetesNodes++
			room++
		}
		probing = cmp.Or(probing, p.probeKubernetesNode(ctx, base, kubeNode))
	}
	switch {
	case room > 0:
		return room, nil
	case candidates == 0:
		return 0, cluster.Problem("NoKubernetesNode", "none of %d Kubernetes nodes can run a GPU worker; "+
			"compare spec.gpu with their labels, resources and taints", len(all.Items))
	}
	return 0, cmp.Or(probing, cluster.Problem("NoDevice",
		"none of %d Kubernetes nodes has an OpenCL device; check spec.gpu, the driver and the runtime class. "+
			"To probe again at once: kubectl label nodes --all %s-", candidates, p.nodeLabel(labelRevision)))
}

// fits reports whether the resources and the taints of the Kubernetes node would let the pod run, if it was idle.
func fits(pod *corev1.Pod, kubeNode *corev1.Node) bool {
	for _, needs := range []corev1.ResourceList{pod.Spec.Containers[0].Resources.Requests, deviceResources(pod)} {
		for name, amount := range needs {
			if amount.Cmp(kubeNode.Status.Allocatable[name]) > 0 {
				return false
			}
		}
	}
	for _, taint := range kubeNode.Spec.Taints {
		const withComparisons = true // allows the operators Lt and Gt
		tolerates := func(t corev1.Toleration) bool { return t.ToleratesTaint(logr.Discard(), &taint, withComparisons) }
		if taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(pod.Spec.Tolerations, tolerates) {
			return false
		}
	}
	return true
}

// probeKubernetesNode runs a probe, and stores its result in the labels of a Kubernetes node. It probes again after a
// reboot, after a change of the workers' pod, and from time to time if it has found no device. It returns nil if no
// probe is needed.
func (p *poolPass) probeKubernetesNode(ctx context.Context, base *corev1.Pod, kubeNode *corev1.Node) error {
	current := hash(base.Annotations[revision], kubeNode.Status.NodeInfo.BootID)
	probed := p.numericLabel(kubeNode, labelProbed)
	labelsAreCurrent := kubeNode.Labels[p.nodeLabel(labelRevision)] == current
	retryWithoutDevice := p.numericLabel(kubeNode, labelMemory) <= 0 && p.now.Sub(time.Unix(probed, 0)) >= probeAgain
	if labelsAreCurrent && !retryWithoutDevice {
		return nil
	}
	name := p.pool.Name + "-probe-" + hash(kubeNode.Name, current, probed)
	pod := p.unneeded[name]
	p.keep(name)
	switch {
	case pod == nil:
		p.create(ctx, probePod(base, name, kubeNode.Name))
	case ended(pod):
		found := p.probeLabels(pod)
		found[labelRevision] = current
		found[labelProbed] = strconv.FormatInt(p.now.Unix(), 10)
		p.setLabels(ctx, kubeNode, found)
	case failureReason(pod) != "":
		return cluster.Problem("ProbeFailed", "%s", failureReason(pod))
	}
	return cluster.Progress("Probing", "the pods %s-probe-* search for OpenCL devices", p.pool.Name)
}

// probePod returns a pod that sees the devices of a GPU worker.
func probePod(worker *corev1.Pod, name, kubernetesNode string) *corev1.Pod {
	pod := oneShotPod(worker, name, roleProbe,
		"sh", "-c", "smeshery post providers --json >"+worker.Spec.Containers[0].TerminationMessagePath)
	pod.Spec.ActiveDeadlineSeconds = new(int64(600)) // drivers can hang
	pod.Spec.Affinity = new(corev1.Affinity)
	requireOfKubernetesNode(pod, byName(corev1.NodeSelectorOpIn, kubernetesNode))
	return pod
}

// probeLabels returns the labels for a probe that has ended; none if it failed.
func (p *poolPass) probeLabels(pod *corev1.Pod) map[string]string {
	output := pod.Status.Message
	if s := pod.Status.ContainerStatuses; len(s) > 0 && s[0].State.Terminated != nil {
		output = s[0].State.Terminated.Message
	}
	found, err := parseProviders(output)
	if err != nil {
		p.Events.Eventf(&p.pool, pod, corev1.EventTypeWarning, "ProbeFailed", "Probe",
			"%s is not used until the next probe; this one ended with: %.200s", pod.Spec.NodeName, output)
		return make(map[string]string)
	}
	return found
}

// vendor matches the first word of the platform in a name such as "[GPU] NVIDIA CUDA/Tesla T4".
var vendor = regexp.MustCompile(`^\[\w+\] ([A-Za-z0-9]{1,63})`)

// provider is an entry of `smeshery post providers --json`.
type provider struct {
	ID         uint32
	Name       string
	GPU        bool
	Integrated bool
	Memory     uint64
}

// parseProviders turns a probe's output into labels: the number of devices that a GPU worker would use, and the memory
// and the vendor of the smallest of them.
func parseProviders(output string) (map[string]string, error) {
	var devices []provider
	if err := json.Unmarshal([]byte(output), &devices); err != nil {
		return nil, err
	}
	devices = usedDevices(devices)
	found := map[string]string{labelDevices: strconv.Itoa(len(devices))}
	if len(devices) == 0 {
		return found, nil
	}
	smallest := slices.MinFunc(devices, func(a, b provider) int { return cmp.Compare(a.Memory, b.Memory) })
	found[labelMemory] = strconv.FormatUint(smallest.Memory>>20, 10)
	name := strings.Replace(smallest.Name, "Portable Computing Language", "PoCL", 1)
	if m := vendor.FindStringSubmatch(name); m != nil {
		found[labelVendor] = strings.ToLower(m[1])
	}
	return found, nil
}

// setLabels replaces the pool's labels of a Kubernetes node.
func (p *poolPass) setLabels(ctx context.Context, m *corev1.Node, values map[string]string) {
	p.writes.Go(func() error {
		changed := m.DeepCopy()
		maps.DeleteFunc(changed.Labels, func(key, _ string) bool { return strings.HasPrefix(key, p.nodeLabel("")) })
		for name, value := range values {
			metav1.SetMetaDataLabel(&changed.ObjectMeta, p.nodeLabel(name), value)
		}
		return client.IgnoreNotFound(p.Patch(ctx, changed, client.MergeFrom(m)))
	})
}

// cleanUp removes the pool's labels from the Kubernetes nodes.
func (p *poolPass) cleanUp(ctx context.Context) (found bool, err error) {
	var labelled corev1.NodeList
	err = p.List(ctx, &labelled, client.HasLabels{p.nodeLabel(labelProbed)}, client.UnsafeDisableDeepCopy)
	for n := range labelled.Items {
		p.setLabels(ctx, &labelled.Items[n], nil)
	}
	return len(labelled.Items) > 0, err
}

// usedDevices selects devices as a GPU worker does: the GPUs if there are any, and otherwise the other OpenCL devices.
// Integrated devices count only if there is no discrete device.
func usedDevices(devices []provider) []provider {
	const cpuProvider = math.MaxUint32           // it computes without OpenCL
	hasGPU := len(devices) > 0 && devices[0].GPU // GPUs are listed first
	devices = slices.DeleteFunc(devices, func(d provider) bool { return d.ID == cpuProvider || d.GPU != hasGPU })
	if slices.ContainsFunc(devices, func(d provider) bool { return !d.Integrated }) {
		return slices.DeleteFunc(devices, func(d provider) bool { return d.Integrated })
	}
	return devices
}
