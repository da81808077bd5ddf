package identityset

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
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
	// cache has the metadata of the keys' Secrets.
	cache    client.Reader
	snapshot func() *node.Snapshot
	interval time.Duration
}

// Register adds the controller. It runs at an interval, not for each change of an identity. It reconciles one set at a
// time, so that two sets never fill the same space.
func Register(m manager.Manager, c *cluster.Client, n *node.Node) error {
	return builder.ControllerManagedBy(m).
		For(&api.IdentitySet{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Complete(reconcile.AsReconciler(c, &reconciler{c, m.GetAPIReader(), m.GetCache(), n.Latest, n.Interval / 2}))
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
	skipped, err := r.skippedNames(ctx, members)
	if err != nil {
		return reconcile.Result{}, err
	}
	old := set.DeepCopy()
	notReady := summarizeMembers(set, members)
	var wanted placements
	var fillErr error
	began := time.Now()
	if set.Spec.Fill {
		wanted, fillErr = r.planFill(ctx, set, members, skipped)
	} else {
		wanted = planFixed(set, skipped)
	}
	pause := r.pauseAfter(time.Since(began))
	notReady = cmp.Or(notReady, checkCount(&set.Status, int32(len(wanted))))
	scaleErr := r.scale(ctx, set, members, wanted)
	if _, err := r.Save(ctx, old, set, &set.Status.Conditions, cmp.Or(scaleErr, notReady, fillErr)); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: pause}, nil
}

// pauseAfter returns the time until a set's next pass. The plan of a fill costs the node a forecast of the whole farm,
// so the pause grows with the duration of that plan. A change of the spec does not wait for it.
func (r *reconciler) pauseAfter(planning time.Duration) time.Duration {
	const (
		idleFactor = 20
		maxPause   = 2 * time.Minute
	)
	return max(r.interval, min(idleFactor*planning, maxPause))
}

// scale creates or updates the identities that the set should have, and deletes its other identities. The members
// belong to the cache.
func (r *reconciler) scale(
	ctx context.Context, set *api.IdentitySet, members map[string]*api.Identity, wanted placements,
) error {
	var batch cluster.Batch
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		spec := set.Spec.IdentitySpec
		spec.Placement = wanted[name]
		if i := members[name]; i != nil {
			r.update(ctx, &batch, set, i, spec)
		} else {
			batch.Go(func() error { return r.create(ctx, set, name, spec) })
		}
	}
	for name, i := range members {
		_, isWanted := wanted[name]
		if !isWanted && i.DeletionTimestamp == nil && metav1.IsControlledBy(i, set) {
			batch.Go(func() error { return client.IgnoreNotFound(r.Delete(ctx, i.DeepCopy())) })
		}
	}
	return batch.Wait()
}

// update gives a member its spec. It also adopts the orphan of an earlier set.
func (r *reconciler) update(
	ctx context.Context, batch *cluster.Batch, set *api.IdentitySet, i *api.Identity, spec api.IdentitySpec,
) {
	given := spec.Coinbase
	if hasOwnCoinbase(i, given) {
		spec.Coinbase, given = i.Spec.Coinbase, ""
	}
	recorded, isRecorded := i.Annotations[api.SetCoinbase]
	if i.Spec == spec && len(i.OwnerReferences) > 0 && isRecorded && recorded == given {
		return
	}
	batch.Go(func() error {
		changed := i.DeepCopy()
		changed.Spec = spec
		changed.OwnerReferences = owners(set)
		metav1.SetMetaDataAnnotation(&changed.ObjectMeta, api.SetCoinbase, given)
		// The member may just have received its own coinbase. After a conflict, the next pass sees that.
		err := r.Patch(ctx, changed, client.MergeFromWithOptions(i, client.MergeFromWithOptimisticLock{}))
		if apierrors.IsConflict(err) {
			return nil
		}
		return client.IgnoreNotFound(err)
	})
}

// hasOwnCoinbase reports whether a member has a coinbase that is not from its set.
func hasOwnCoinbase(i *api.Identity, ofSet string) bool {
	given, isRecorded := i.Annotations[api.SetCoinbase]
	if !isRecorded && len(i.OwnerReferences) > 0 { // members from before that annotation all have their set's
		return false
	}
	if !isRecorded {
		given = ofSet
	}
	return i.Spec.Coinbase != "" && !strings.EqualFold(i.Spec.Coinbase, given)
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
		return cluster.Problem("NameInUse", "the Identity %s does not belong to this set; give it the label %s=%s, "+
			"or use another name for the set", name, api.LabelSet, set.Name)
	}
	i := &api.Identity{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: set.Namespace, Name: name, Labels: map[string]string{api.LabelSet: set.Name},
			Annotations:     map[string]string{api.SetCoinbase: spec.Coinbase},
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
	if why != nil { // Progress causes no event: the identity has reported its own
		return cluster.Progress(why.Reason, "%d of %d identities are not ready; %s: %s",
			s.Replicas-s.Ready, s.Replicas, first, why.Message)
	}
	return nil
}

func checkCount(s *api.IdentitySetStatus, expected int32) error {
	if s.Ready != expected || s.Replicas != expected {
		return cluster.Progress("Scaling", "%d identities exist, and %d are ready", s.Replicas, s.Ready)
	}
	return nil
}
