package identity

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

func lost(o client.Object) bool {
	m, ok := o.(*corev1.Node)
	return ok && slices.ContainsFunc(m.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

var lostOrBack = predicate.Funcs{
	CreateFunc: func(e event.CreateEvent) bool { return lost(e.Object) },
	UpdateFunc: func(e event.UpdateEvent) bool { return lost(e.ObjectOld) != lost(e.ObjectNew) },
}

// checkKubernetesNode reports a lost Kubernetes node also between gaps, when there is time to repair it. A deleted
// one is no problem: autoscalers delete those whose volumes can be attached elsewhere.
func (r *reconciler) checkKubernetesNode(ctx context.Context, i *api.Identity, worker *corev1.Pod) error {
	if i.Status.KubernetesNode == "" || i.Spec.Volume.AccessMode == corev1.ReadWriteMany && worker.Spec.NodeName == "" {
		return nil
	}
	var m corev1.Node
	if err := r.Get(ctx, client.ObjectKey{Name: i.Status.KubernetesNode}, &m,
		client.UnsafeDisableDeepCopy); err != nil || !lost(&m) {
		return client.IgnoreNotFound(err)
	}
	return cluster.Problem("KubernetesNodeLost",
		"%s, which last mounted the claim %s, is not ready; repair it before the next cycle gap. "+
			"If other Kubernetes nodes can mount the volume, turn it off and delete its Node", m.Name, i.Claim())
}
