package identity

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/smeshery/smeshery/internal/platform/keyfile"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

type reconciler struct {
	*cluster.Client
	node   *node.Node
	secret keyfile.TransferSecret
	// cache has the metadata of Secrets with api.LabelIdentity.
	cache client.Reader
}

// Register adds the controller, which watches the node while it runs.
func Register(m manager.Manager, c *cluster.Client, n *node.Node, secret keyfile.TransferSecret) error {
	r := &reconciler{c, n, secret, m.GetCache()}
	spec := builder.WithPredicates(predicate.GenerationChangedPredicate{})
	notCreated := builder.WithPredicates(predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }})
	byLabel := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
		return []reconcile.Request{{NamespacedName: r.Key(o.GetLabels()[api.LabelIdentity])}}
	})
	changes := make(chan event.GenericEvent)
	if err := m.Add(manager.RunnableFunc(func(ctx context.Context) error {
		return r.watch(ctx, changes)
	})); err != nil {
		return err
	}
	return builder.ControllerManagedBy(m).
		For(&api.Identity{}, spec).
		Watches(&api.WorkerPool{}, handler.EnqueueRequestsFromMapFunc(r.ofPool), spec).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.ofKubernetesNode),
			builder.WithPredicates(lostOrBack)).
		Watches(&corev1.Pod{}, byLabel).
		WatchesMetadata(&corev1.Secret{}, byLabel, notCreated).
		Watches(&corev1.PersistentVolumeClaim{},
			handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
				return []reconcile.Request{r.ofClaim(o.GetName())}
			}), notCreated).
		WatchesRawSource(source.Channel(changes, &handler.EnqueueRequestForObject{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: 16}).
		Complete(r)
}

// watch sends an event for each identity that changes on the node.
func (r *reconciler) watch(ctx context.Context, changes chan<- event.GenericEvent) error {
	r.node.Watch(ctx, func(volume string) {
		key := r.ofClaim(volume)
		i := &api.Identity{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
		select {
		case changes <- event.GenericEvent{Object: i}:
		case <-ctx.Done():
		}
	})
	return nil
}

func (r *reconciler) ofClaim(name string) reconcile.Request {
	return reconcile.Request{NamespacedName: r.Key(strings.TrimSuffix(name, api.ClaimSuffix))}
}

func (r *reconciler) ofPool(ctx context.Context, pool client.Object) []reconcile.Request {
	return r.matching(ctx, func(i *api.Identity) bool { return i.Spec.Pool == pool.GetName() })
}

func (r *reconciler) ofKubernetesNode(ctx context.Context, m client.Object) []reconcile.Request {
	return r.matching(ctx, func(i *api.Identity) bool { return i.Status.KubernetesNode == m.GetName() })
}

func (r *reconciler) matching(ctx context.Context, match func(*api.Identity) bool) (out []reconcile.Request) {
	var all api.IdentityList
	_ = r.List(ctx, &all, client.UnsafeDisableDeepCopy) // the cache fails only when the operator stops
	for n := range all.Items {
		if i := &all.Items[n]; match(i) {
			out = append(out, reconcile.Request{NamespacedName: r.Key(i.Name)})
		}
	}
	return out
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	i, s := new(api.Identity), r.node.Latest()
	switch err := r.Get(ctx, request.NamespacedName, i); {
	case client.IgnoreNotFound(err) != nil:
		return reconcile.Result{}, err
	case i.Spec.Release != r.Release: // or there is none
		return r.retireStray(ctx, request.Name, s), nil
	case i.DeletionTimestamp != nil:
		return r.finalize(ctx, i, s)
	case errors.Is(s.Err, node.ErrStarting), s.Err != nil && imported(i):
		// Pools report an outage, instead of thousands of identities.
		return reconcile.Result{RequeueAfter: r.node.Interval}, nil
	case controllerutil.AddFinalizer(i, api.Finalizer):
		if err := r.Update(ctx, i); err != nil {
			return reconcile.Result{}, err
		}
	}
	return r.maintain(ctx, i, s)
}

// maintain imports the key, claims its volume, and writes its status.
func (r *reconciler) maintain(ctx context.Context, i *api.Identity, s *node.Snapshot) (reconcile.Result, error) {
	old := i.DeepCopy()
	problem := r.importKey(ctx, i, s)
	cluster.Set(i, &i.Status.Conditions, api.KeyImported, problem)
	row := s.Identities[i.Status.ID]
	describe(&i.Status, &row)
	var pod corev1.Pod
	if err := r.Get(ctx, r.Key(i.Worker()), &pod); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	i.Status.KubernetesNode = cmp.Or(pod.Spec.NodeName, i.Status.KubernetesNode)
	if problem == nil {
		problem = cmp.Or(r.claim(ctx, i, s), r.checkPool(ctx, i), r.checkKubernetesNode(ctx, i, &pod),
			workerProblem(&pod, time.Now()), nodeProblem(&row), r.retainKey(ctx, i))
	}
	result, err := r.Save(ctx, old, i, &i.Status.Conditions, problem)
	if i.ResourceVersion != old.ResourceVersion && i.Status.Epoch > old.Status.Epoch {
		r.Events.Eventf(i, nil, corev1.EventTypeNormal,
			"ATXPublished", "Publish", "ATX published in epoch %d, with weight %d", i.Status.Epoch, i.Status.Weight)
	}
	if err == nil && result.IsZero() && pod.DeletionTimestamp != nil {
		result.RequeueAfter = lostAfter // a lost Kubernetes node causes no more events
	}
	return result, err
}

func (r *reconciler) checkPool(ctx context.Context, i *api.Identity) error {
	var pool api.WorkerPool
	if err := r.Get(ctx, r.Key(i.Spec.Pool), &pool); client.IgnoreNotFound(err) != nil {
		return err
	}
	if pool.Spec.Release != r.Release {
		return cluster.Problem("PoolNotFound",
			"release %s has no WorkerPool %s, so nothing is initialized or proved; create it, or change spec.pool",
			r.Release, i.Spec.Pool)
	}
	return nil
}
