package workers

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// Values of api.LabelRole. The chart has the PodTemplate PREFIX-ROLE-workers for each of the first three.
const (
	roleStorage = "storage"
	roleGPU     = "gpu"
	roleK2Pow   = "k2pow"
	roleMount   = "mount"
	roleTimer   = "timer"
)

// revision is an annotation with a hash of what a pod was made from.
const revision = "smeshery.io/revision"

// startTimeout is how long a pod may take to be scheduled, to mount its volumes, or to become ready.
const startTimeout = 2 * time.Minute

// selfTestTimeout is how long a GPU worker may take to become ready. It pulls an image with a driver, and tunes each
// device for up to three minutes.
const selfTestTimeout = 10 * time.Minute

func hash(parts ...any) string {
	raw, _ := json.Marshal(parts) // never fails for objects of the API
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:8])
}

// template returns a pod of a role, with a resource's settings.
func (p *pass) template(ctx context.Context, role string, s *api.Scheduling) (*corev1.Pod, error) {
	if s.Resources != nil && len(s.Resources.Claims) > 0 { // it was stored before the API server refused that
		return nil, cluster.Problem("InvalidSpec",
			"resources.claims is not supported; remove it, and request devices in resources.limits")
	}
	var from corev1.PodTemplate
	if err := p.Get(ctx, p.WorkerKey(fmt.Sprintf("%s-%s-workers", p.NamePrefix, role)), &from); err != nil {
		return nil, fmt.Errorf("%w; helm upgrade restores it", err)
	}
	t := &from.Template
	pod := &corev1.Pod{Spec: t.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: p.WorkerNamespace, Annotations: t.Annotations,
		Labels: labels.Merge(t.Labels, labels.Set{p.label: p.name, api.LabelRole: role}),
		OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "v1", Kind: "PodTemplate", Name: from.Name, UID: from.UID, Controller: new(true)},
		},
	}}
	pod.Spec.NodeSelector = labels.Merge(pod.Spec.NodeSelector, s.NodeSelector)
	pod.Spec.Tolerations = append(pod.Spec.Tolerations, s.Tolerations...)
	pod.Spec.RuntimeClassName = cmp.Or(s.RuntimeClassName, pod.Spec.RuntimeClassName)
	pod.Spec.Affinity = cmp.Or(pod.Spec.Affinity, new(corev1.Affinity))
	if s.Resources != nil {
		c := &pod.Spec.Containers[0]
		c.Resources = withLimitsOf(c.Resources, s.Resources)
	}
	if s.SecurityContext != nil {
		addSecurityContext(pod, s.SecurityContext)
	}
	return pod, nil
}

func addSecurityContext(pod *corev1.Pod, more *api.SecurityContext) {
	security := cmp.Or(pod.Spec.SecurityContext, new(corev1.PodSecurityContext))
	security.SupplementalGroups = append(security.SupplementalGroups, more.SupplementalGroups...)
	if label := more.SELinuxOptions; label != nil {
		security.SELinuxOptions = &corev1.SELinuxOptions{Type: label.Type, Level: label.Level}
		pod.Spec.Containers[0].SecurityContext.SELinuxOptions = nil // it would take precedence
	}
	pod.Spec.SecurityContext = security
}

func addArgs(pod *corev1.Pod, args ...string) {
	c := &pod.Spec.Containers[0]
	c.Args = append(c.Args, args...)
}

func addVolume(pod *corev1.Pod, mount corev1.VolumeMount, source corev1.VolumeSource) {
	c := &pod.Spec.Containers[0]
	c.VolumeMounts = append(c.VolumeMounts, mount)
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: mount.Name, VolumeSource: source})
}

func withRevision(pod *corev1.Pod) *corev1.Pod {
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, revision, hash(pod.Annotations, pod.Spec))
	return pod
}

// oneShotPod returns a pod that runs one command where a worker could run, and then ends. It has no token, and no
// other containers, which might never end.
func oneShotPod(worker *corev1.Pod, name, role string, command ...string) *corev1.Pod {
	pod := worker.DeepCopy()
	pod.Name = name
	pod.Labels[api.LabelRole] = role
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	// The rules that keep workers apart would keep this pod away from the place that it tests.
	pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: pod.Spec.Affinity.NodeAffinity}
	pod.Spec.TopologySpreadConstraints = nil
	for n, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			pod.Spec.Volumes[n].VolumeSource = corev1.VolumeSource{EmptyDir: new(corev1.EmptyDirVolumeSource)}
		}
	}
	pod.Spec.Containers = pod.Spec.Containers[:1]
	c := &pod.Spec.Containers[0]
	c.Command = command
	c.Args = nil
	c.Resources = oneShotResources(worker)
	c.Ports = nil
	c.StartupProbe = nil
	c.LivenessProbe = nil
	c.ReadinessProbe = nil
	return pod
}

func ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// active reports whether a pod has not ended, and is not being deleted.
func active(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil && !ended(pod) }

// condition returns the zero value if the pod lacks it.
func condition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return corev1.PodCondition{}
}

func ready(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && condition(pod, corev1.PodReady).Status == corev1.ConditionTrue
}

// overdue reports whether a condition has been false for longer than a start takes.
func (p *pass) overdue(pod *corev1.Pod, kind corev1.PodConditionType) bool {
	c := condition(pod, kind)
	return c.Status == corev1.ConditionFalse && p.now.Sub(c.LastTransitionTime.Time) > startTimeout
}

// staysUnready reports whether a worker should be ready by now, and is not.
func (p *pass) staysUnready(pod *corev1.Pod) bool {
	unready := p.now.Sub(condition(pod, corev1.PodReady).LastTransitionTime.Time)
	mayBeTesting := pod.Labels[api.LabelRole] == roleGPU && unready <= selfTestTimeout
	return p.overdue(pod, corev1.PodReady) && !mayBeTesting
}

// failureReason describes why a pod's container does not start, or crashes; empty if it does neither.
func failureReason(pod *corev1.Pod) string {
	normalStart := []string{"ContainerCreating", "PodInitializing"}
	for _, c := range pod.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && !slices.Contains(normalStart, w.Reason) {
			return fmt.Sprintf("%s: %s; see kubectl -n %s describe pod %s",
				w.Reason, w.Message, pod.Namespace, pod.Name)
		}
	}
	return ""
}

// crash returns the last output of a worker that was restarted and has exited again soon; otherwise it is empty.
func crash(pod *corev1.Pod) string {
	isWorker := func(c corev1.ContainerStatus) bool { return c.Name == pod.Spec.Containers[0].Name }
	n := slices.IndexFunc(pod.Status.ContainerStatuses, isWorker)
	if n < 0 {
		return ""
	}
	c := &pod.Status.ContainerStatuses[n]
	exit := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	isDownAgain := c.RestartCount > 0 && c.State.Running == nil && exit != nil
	if !isDownAgain || exit.FinishedAt.Sub(exit.StartedAt.Time) > selfTestTimeout {
		return ""
	}
	return fmt.Sprintf("%.400s (%s, exit code %d)", lastError(exit.Message), exit.Reason, exit.ExitCode)
}

// lastError returns the error with which a worker has exited, or else its last line. The kubelet reports the end of
// the log.
func lastError(log string) string {
	log = "\n" + strings.TrimSpace(log)
	start := strings.LastIndex(log, "\nsmeshery ")
	if start < 0 {
		start = strings.LastIndexByte(log, '\n')
	}
	return cmp.Or(strings.Join(strings.Fields(log[start:]), " "), "no output")
}

// failure returns the problem of a worker that has a Kubernetes node, and does not work.
func (p *pass) failure(pod *corev1.Pod) error {
	if why := crash(pod); why != "" {
		return cluster.Problem("WorkerFailed", "pod %s keeps exiting on %s: %s", pod.Name, pod.Spec.NodeName, why)
	}
	if why := failureReason(pod); why != "" {
		return cluster.Problem("WorkerFailed", "%s", why)
	}
	if p.staysUnready(pod) {
		return cluster.Problem("WorkerFailed",
			"pod %[1]s is not ready; see kubectl -n %[2]s describe pod %[1]s, and its log", pod.Name, pod.Namespace)
	}
	return nil
}

// isUnschedulable reports whether the scheduler has tried a pod, and has found no Kubernetes node.
func isUnschedulable(pod *corev1.Pod) bool {
	return condition(pod, corev1.PodScheduled).Status == corev1.ConditionFalse
}

// unschedulable returns the problem of a pod for which the scheduler has found no Kubernetes node for a while.
func (p *pass) unschedulable(pod *corev1.Pod) error {
	if !p.overdue(pod, corev1.PodScheduled) {
		return nil
	}
	return cluster.Problem("Unschedulable", "pod %s: %s", pod.Name, condition(pod, corev1.PodScheduled).Message)
}
