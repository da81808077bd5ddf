package cluster

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Failing describes why a pod's container does not start, or crashes; empty if it does neither.
func Failing(pod *corev1.Pod) string {
	for _, c := range pod.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && w.Reason != "ContainerCreating" && w.Reason != "PodInitializing" {
			return fmt.Sprintf("%s: %s; see kubectl describe pod %s", w.Reason, w.Message, pod.Name)
		}
	}
	return ""
}

// Trim removes what no controller reads from objects of the cache, which is most of their size.
// Pods and nodes of the cache must therefore not be updated, only patched.
func Trim(o any) (any, error) {
	switch o := o.(type) {
	case *corev1.Pod:
		o.Spec = corev1.PodSpec{NodeName: o.Spec.NodeName, Priority: o.Spec.Priority}
	case *metav1.PartialObjectMetadata:
		o.Annotations = nil // kubectl apply copies the key of a Secret there
	case *corev1.Node:
		o.Status.Images, o.Status.VolumesAttached, o.Status.VolumesInUse = nil, nil, nil
	}
	if o, ok := o.(metav1.Object); ok {
		o.SetManagedFields(nil)
	}
	return o, nil
}

// LowPriority reports whether a worker gives way to proofs.
func LowPriority(pod *corev1.Pod) bool { return pod.Spec.Priority != nil && *pod.Spec.Priority < 0 }
