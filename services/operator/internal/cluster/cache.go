package cluster

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Trim removes what no controller reads from objects of the cache, which is most of their size.
// Nodes of the cache must therefore not be updated, only patched.
func Trim(o any) (any, error) {
	switch o := o.(type) {
	case *metav1.PartialObjectMetadata:
		o.Annotations = nil // kubectl apply copies the key of a Secret there
	case *corev1.Node:
		o.Status.Images = nil
		o.Status.VolumesAttached = nil
		o.Status.VolumesInUse = nil
	}
	if o, ok := o.(metav1.Object); ok {
		o.SetManagedFields(nil)
	}
	return o, nil
}
