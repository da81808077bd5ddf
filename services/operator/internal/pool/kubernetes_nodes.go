package pool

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
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// Labels of Kubernetes nodes. Each pool has its own, because its image and runtime decide what it sees.
const (
	labelDevices  = "devices"
	labelMemory   = "memory-mib" // of the pool's device; missing without one
	labelVendor   = "vendor"
	labelRevision = "revision" // of the probe, and the Kubernetes node's boot
	labelProbed   = "probed"   // seconds since 1970
)

// probeAgain is for Kubernetes nodes without the device: drivers are often installed after the boot.
const probeAgain = 30 * time.Minute

func (p *pass) label(name string) string {
	return p.pool.Name + "." + p.pool.Namespace + ".opencl.smeshery.io/" + name
}

func (p *pass) number(m *corev1.Node, label string) int64 {
	n, _ := strconv.ParseInt(m.Labels[p.label(label)], 10, 64) // 0 if it is missing
	return n
}

// minMemory is in MiB.
func (p *pass) minMemory() int64 { return max(1, p.pool.Spec.OpenCL.MinMemory.Value()>>20) }

// checkKubernetesNodes probes and counts them, and returns a problem if none can initialize.
func (p *pass) checkKubernetesNodes(ctx context.Context) error {
	base, status := p.initializer(), &p.pool.Status
	var candidates int
	var probing error
	for n := range p.kubernetesNodes.Items {
		m := &p.kubernetesNodes.Items[n]
		if !fits(base, m) {
			continue
		}
		candidates++
		if p.pool.Spec.OpenCL == nil {
			status.KubernetesNodes++
			continue
		}
		if p.number(m, labelMemory) >= p.minMemory() {
			status.KubernetesNodes++
		}
		probing = cmp.Or(probing, p.probeKubernetesNode(ctx, base, m))
	}
	switch {
	case status.KubernetesNodes > 0:
		return nil
	case candidates == 0:
		return cluster.Problem("NoKubernetesNode", "none of %d Kubernetes nodes can initialize; "+
			"compare spec.initialize and spec.tolerations with their labels, resources and taints",
			len(p.kubernetesNodes.Items))
	}
	return cmp.Or(probing, cluster.Problem("NoDevice",
		"none of %d Kubernetes nodes has the OpenCL device; check spec.openCL, the driver and the runtime class. "+
			"To probe again at once: kubectl label nodes --all %s-", candidates, p.label(labelRevision)))
}

// fits reports whether the pod could run on the Kubernetes node, if that was idle and had the device.
func fits(pod *corev1.Pod, m *corev1.Node) bool {
	for _, needs := range []corev1.ResourceList{pod.Spec.Containers[0].Resources.Requests, extended(pod)} {
		for name, amount := range needs {
			if amount.Cmp(m.Status.Allocatable[name]) > 0 {
				return false
			}
		}
	}
	for _, taint := range m.Spec.Taints {
		tolerates := func(t corev1.Toleration) bool { return t.ToleratesTaint(logr.Discard(), &taint, true) }
		if taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(pod.Spec.Tolerations, tolerates) {
			return false
		}
	}
	return labels.ValidatedSetSelector(pod.Spec.NodeSelector).Matches(labels.Set(m.Labels))
}

// probeKubernetesNode returns nil if the Kubernetes node's labels are current.
func (p *pass) probeKubernetesNode(ctx context.Context, base *corev1.Pod, m *corev1.Node) error {
	current := hash(base.Annotations[revision], m.Status.NodeInfo.BootID)
	probed := p.number(m, labelProbed)
	if m.Labels[p.label(labelRevision)] == current &&
		(p.number(m, labelMemory) > 0 || p.now.Sub(time.Unix(probed, 0)) < probeAgain) {
		return nil
	}
	name := p.pool.Name + "-probe-" + hash(m.Name, current, probed)
	pod := p.unneeded[name]
	delete(p.unneeded, name)
	switch {
	case pod == nil:
		p.create(ctx, func() *corev1.Pod { return probe(base, name, m.Name) })
	case ended(pod):
		found := p.result(pod)
		found[labelRevision], found[labelProbed] = current, strconv.FormatInt(p.now.Unix(), 10)
		p.setLabels(ctx, m, found)
	case cluster.Failing(pod) != "":
		return cluster.Problem("ProbeFailed", "%s", cluster.Failing(pod))
	}
	return cluster.Progress("Probing", "the pods %s-probe-* search for OpenCL devices", p.pool.Name)
}

// result returns the labels for a probe that has ended; none if it failed.
func (p *pass) result(pod *corev1.Pod) map[string]string {
	output := pod.Status.Message
	if s := pod.Status.ContainerStatuses; len(s) > 0 && s[0].State.Terminated != nil {
		output = s[0].State.Terminated.Message
	}
	found, err := parseProviders(output, uint32(p.pool.Spec.OpenCL.Device))
	if err != nil {
		p.Events.Eventf(&p.pool, pod, corev1.EventTypeWarning, "ProbeFailed", "Probe",
			"%s is not used until the next probe; this one ended with: %.200s", pod.Spec.NodeName, output)
		return make(map[string]string)
	}
	return found
}

// vendor matches the first word of the platform in a name such as "[GPU] NVIDIA CUDA/Tesla T4".
var vendor = regexp.MustCompile(`^\[\w+\] ([A-Za-z0-9]{1,63})`)

// parseProviders returns labels for the output of `smeshery post providers --json`.
func parseProviders(output string, device uint32) (map[string]string, error) {
	var providers []struct {
		ID     uint32
		Name   string
		Memory uint64
	}
	if err := json.Unmarshal([]byte(output), &providers); err != nil {
		return nil, err
	}
	found, devices := make(map[string]string), 0
	for _, d := range providers {
		if d.ID != math.MaxUint32 { // the cores
			devices++
		}
		if d.ID != device {
			continue
		}
		found[labelMemory] = strconv.FormatUint(d.Memory>>20, 10)
		if m := vendor.FindStringSubmatch(strings.Replace(d.Name, "Portable Computing Language", "PoCL", 1)); m != nil {
			found[labelVendor] = strings.ToLower(m[1])
		}
	}
	found[labelDevices] = strconv.Itoa(devices)
	return found, nil
}

// setLabels replaces the pool's labels of a Kubernetes node.
func (p *pass) setLabels(ctx context.Context, m *corev1.Node, values map[string]string) {
	p.writes.Go(func() error {
		changed := m.DeepCopy()
		maps.DeleteFunc(changed.Labels, func(key, _ string) bool { return strings.HasPrefix(key, p.label("")) })
		for name, value := range values {
			metav1.SetMetaDataLabel(&changed.ObjectMeta, p.label(name), value)
		}
		return client.IgnoreNotFound(p.Patch(ctx, changed, client.MergeFrom(m)))
	})
}

// removeLabels reports whether a Kubernetes node had some.
func (p *pass) removeLabels(ctx context.Context) (found bool) {
	for n := range p.kubernetesNodes.Items {
		if m := &p.kubernetesNodes.Items[n]; p.number(m, labelProbed) != 0 {
			p.setLabels(ctx, m, nil)
			found = true
		}
	}
	return found
}
