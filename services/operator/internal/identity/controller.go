package identity

import (
	"cmp"
	"context"
	"errors"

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

	"github.com/smeshery/smeshery/internal/domain/keyfile"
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
		For(&api.Identity{}, builder.WithPredicates(predicate.Or[client.Object](
			predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{},
			predicate.LabelChangedPredicate{}))).
		WatchesMetadata(&corev1.Secret{}, byLabel, notCreated).
		WatchesRawSource(source.Channel(changes, &handler.EnqueueRequestForObject{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: 16}).
		Complete(r)
}

// watch sends an event for each identity that changes on the node.
func (r *reconciler) watch(ctx context.Context, changes chan<- event.GenericEvent) error {
	r.node.Watch(ctx, func(name string) {
		i := &api.Identity{ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: name}}
		select {
		case changes <- event.GenericEvent{Object: i}:
		case <-ctx.Done():
		}
	})
	return nil
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	snapshot := r.node.Latest()
	identity := new(api.Identity)
	if err := r.Get(ctx, request.NamespacedName, identity); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	if identity.Spec.Release != r.Release { // the resource belongs to another release, or does not exist
		return r.retireStray(ctx, request.Name, snapshot), nil
	}
	if identity.DeletionTimestamp != nil {
		return r.finalize(ctx, identity, snapshot)
	}
	// The pools report an outage of the node, so that thousands of identities need not.
	ignoresOutage := snapshot.Err != nil && isImported(identity)
	if ignoresOutage || errors.Is(snapshot.Err, node.ErrStarting) {
		return reconcile.Result{RequeueAfter: r.node.Interval}, nil
	}
	if added := controllerutil.AddFinalizer(identity, api.Finalizer); added {
		if err := r.Update(ctx, identity); err != nil {
			return reconcile.Result{}, err
		}
	}
	return r.maintain(ctx, identity, snapshot)
}

// maintain imports the key with its options and tags, and writes the status.
func (r *reconciler) maintain(ctx context.Context, i *api.Identity, s *node.Snapshot) (reconcile.Result, error) {
	row := s.Identities[i.Status.ID]
	change := changeOf(i, &row, s.Status.GetSchedules())
	if _, ok := i.Annotations[api.Confirm]; ok && len(change.costs) == 0 {
		delete(i.Annotations, api.Confirm) // it must not confirm a later change
		if err := r.Update(ctx, i); err != nil {
			return reconcile.Result{}, err
		}
	}
	hasTags, err := r.adoptTags(ctx, i, &row)
	if err != nil {
		return reconcile.Result{}, err
	}
	old := i.DeepCopy()
	i.Status.TagsAdopted = hasTags
	problem := r.importKey(ctx, i, s, &change)
	cluster.Set(i, &i.Status.Conditions, api.KeyImported, problem)
	row = s.Identities[i.Status.ID] // the import may have set the id
	copyNodeStatus(&i.Status, &row)
	if problem == nil {
		problem = cmp.Or(nodeProblem(&row), change.problem(i), r.labelKeySecret(ctx, i), syncTags(ctx, i, s))
	}
	result, err := r.Save(ctx, old, i, &i.Status.Conditions, problem)
	saved := i.ResourceVersion != old.ResourceVersion
	if saved && i.Status.Epoch > old.Status.Epoch {
		r.Events.Eventf(i, nil, corev1.EventTypeNormal,
			"ATXPublished", "Publish", "ATX published in epoch %d, with weight %d", i.Status.Epoch, i.Status.Weight)
	}
	return result, err
}
