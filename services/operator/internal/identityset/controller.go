package identityset

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

type reconciler struct {
	*cluster.Client
	// uncached reads from the API server.
	uncached client.Reader
	snapshot func() *node.Snapshot
	interval time.Duration
}

// Register adds the controller. It runs at an interval, not for each change of an identity. It reconciles one set at a
// time, so that two sets never fill the same space.
func Register(m manager.Manager, c *cluster.Client, n *node.Node) error {
	return builder.ControllerManagedBy(m).
		For(&api.IdentitySet{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Complete(reconcile.AsReconciler(c, &reconciler{c, m.GetAPIReader(), n.Latest, n.Interval / 2}))
}

// Reconcile implements reconcile.ObjectReconciler.
func (r *reconciler) Reconcile(ctx context.Context, set *api.IdentitySet) (reconcile.Result, error) {
	if set.Spec.Release != r.Release || set.DeletionTimestamp != nil {
		return reconcile.Result{}, nil
	}
	var list api.IdentityList
	if err := r.List(ctx, &list, client.MatchingLabels{api.LabelSet: set.Name},
		client.UnsafeDisableDeepCopy); err != nil {
		return reconcile.Result{}, err
	}
	members := make(map[string]*api.Identity)
	for n := range list.Items {
		if i := &list.Items[n]; i.Spec.Release == r.Release {
			members[i.Name] = i
		}
	}
	old := set.DeepCopy()
	notReady := summarizeMembers(set, members)
	snapshot := r.snapshot()
	places, fillErr := r.freePlaces(ctx, set, snapshot)
	if len(places) > 0 {
		fillErr = cluster.Progress("Scaling", "the disks have free space for more identities")
	}
	scaleErr := r.scale(ctx, set, members, snapshot, places)
	if _, err := r.Save(ctx, old, set, &set.Status.Conditions, cmp.Or(scaleErr, notReady, fillErr)); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: r.interval}, nil
}

// scale creates or updates the identities that the set should have, and deletes its other identities. A set that fills
// gets a new identity for each of places. scale removes entries from members, whose identities belong to the cache.
func (r *reconciler) scale(
	ctx context.Context, set *api.IdentitySet, members map[string]*api.Identity, s *node.Snapshot, places []string,
) error {
	var batch cluster.Batch
	for n := range set.Spec.Replicas {
		name := fmt.Sprintf("%s-%d", set.Name, n)
		spec := set.Spec.IdentitySpec
		switch i := members[name]; {
		case i != nil:
			r.update(ctx, &batch, set, i)
		case !set.Spec.Fill, s.Named[name] != "": // an earlier member already has its space
			batch.Go(func() error { return r.create(ctx, set, name, spec) })
		case len(places) > 0:
			spec.Placement = places[0]
			places = places[1:]
			batch.Go(func() error { return r.create(ctx, set, name, spec) })
		}
		delete(members, name)
	}
	for _, i := range members {
		if i.DeletionTimestamp == nil && metav1.IsControlledBy(i, set) {
			batch.Go(func() error { return client.IgnoreNotFound(r.Delete(ctx, i.DeepCopy())) })
		}
	}
	return batch.Wait()
}

// update gives a member the set's spec. It also adopts the orphan of an earlier set.
func (r *reconciler) update(ctx context.Context, batch *cluster.Batch, set *api.IdentitySet, i *api.Identity) {
	spec := set.Spec.IdentitySpec
	if set.Spec.Fill { // the node has chosen its disk
		spec.Placement = i.Spec.Placement
	}
	if i.Spec == spec && len(i.OwnerReferences) > 0 {
		return
	}
	batch.Go(func() error {
		changed := i.DeepCopy()
		changed.Spec = spec
		changed.OwnerReferences = owners(set)
		return client.IgnoreNotFound(r.Patch(ctx, changed, client.MergeFrom(i)))
	})
}

func owners(set *api.IdentitySet) []metav1.OwnerReference {
	return []metav1.OwnerReference{
		{
			APIVersion: api.GroupVersion.String(), Kind: "IdentitySet", Name: set.Name,
			UID: set.UID, Controller: new(true),
		},
	}
}

func (r *reconciler) create(ctx context.Context, set *api.IdentitySet, name string, spec api.IdentitySpec) error {
	if other := new(api.Identity); r.Get(ctx, r.Key(name), other) == nil && !metav1.IsControlledBy(other, set) {
		return cluster.Problem("NameInUse", "the Identity %s is not of this set; give it the label %s=%s, "+
			"or use another name for the set", name, api.LabelSet, set.Name)
	}
	i := &api.Identity{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: set.Namespace, Name: name, Labels: map[string]string{api.LabelSet: set.Name},
			OwnerReferences: owners(set), Finalizers: []string{api.Finalizer},
		},
		Spec: spec,
	}
	return client.IgnoreAlreadyExists(r.Create(ctx, i))
}

// summarizeMembers sets the set's status from its members, and returns why the set is not ready. Among the members that
// are not ready, it quotes the first by name.
func summarizeMembers(set *api.IdentitySet, members map[string]*api.Identity) error {
	s := &set.Status
	*s = api.IdentitySetStatus{Replicas: int32(len(members)), Conditions: s.Conditions}
	var first string
	var why *metav1.Condition
	for name, i := range members {
		s.Weight += i.Status.Weight
		if i.Status.Initialized == api.Complete {
			s.Initialized++
		}
		switch c := meta.FindStatusCondition(i.Status.Conditions, api.Ready); {
		case c == nil: // it has not been reconciled yet
		case c.Status == metav1.ConditionTrue:
			s.Ready++
		case why == nil || name < first:
			first = name
			why = c
		}
	}
	expected := set.Spec.Replicas
	if set.Spec.Fill {
		expected = min(expected, s.Replicas)
	}
	switch {
	case why != nil: // Progress causes no event: the identity has reported its own
		return cluster.Progress(why.Reason, "%d of %d identities are not ready; %s: %s",
			s.Replicas-s.Ready, s.Replicas, first, why.Message)
	case s.Ready != expected || s.Replicas != expected:
		return cluster.Progress("Scaling", "%d identities exist, and %d are ready", s.Replicas, s.Ready)
	}
	return nil
}
