package identityset

import (
	"context"
	"time"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// capacityTimeout bounds the call that all other sets wait for.
const capacityTimeout = 15 * time.Second

// freeCapacity returns where a set may place identities now. The node's reply is only true if the node had all
// identities when it was asked. So each step of a fill waits for the step before it.
func (r *reconciler) freeCapacity(ctx context.Context, set *api.IdentitySet, s *node.Snapshot) (*pb.Capacity, error) {
	if err := s.Available(); err != nil {
		return nil, cluster.Progress("NodeUnavailable", "the free space is unknown: %v", err) // pools have the event
	}
	var cached api.IdentityList
	if err := r.List(ctx, &cached, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	for n := range cached.Items {
		if i := &cached.Items[n]; i.Spec.Release == r.Release && !isCounted(i, set, s) {
			return nil, cluster.Progress("Scaling", "the node has not yet accepted the Identity %s", i.Name)
		}
	}
	capacity, err := requestCapacity(ctx, set, s)
	if err != nil {
		return nil, err
	}
	if len(capacity.Next) == 0 {
		return capacity, checkNotEmpty(set)
	}
	if err := r.checkCache(ctx, &cached); err != nil {
		return nil, err
	}
	return capacity, nil
}

func checkNotEmpty(set *api.IdentitySet) error {
	if set.Status.Replicas > 0 {
		return nil
	}
	return cluster.Progress("NoFreeSpace",
		"no disk can take an identity of %s yet; see kubectl smeshery -n %s disk list",
		english.Plural(int(set.Spec.Units), "unit", ""), set.Namespace)
}

// isCounted reports whether the node knows how much space an identity needs, and where.
func isCounted(i *api.Identity, set *api.IdentitySet, s *node.Snapshot) bool {
	units := i.Spec.Units
	if i.Labels[api.LabelSet] == set.Name { // it may still get the set's new spec
		units = set.Spec.Units
	}
	row := s.Identities[s.Named[i.Name]]
	isReassigned := row.Unplaced != "" && row.Options.GetPlacement() != i.Spec.Placement
	isCurrent := row.Options.GetUnits() == uint32(units) && !isReassigned
	return isCurrent || row.Signing.Stopped()
}

func requestCapacity(ctx context.Context, set *api.IdentitySet, s *node.Snapshot) (*pb.Capacity, error) {
	ctx, cancel := context.WithTimeout(ctx, capacityTimeout)
	defer cancel()
	capacity, err := s.Queries.GetCapacity(ctx, &pb.GetCapacityRequest{
		Units: uint32(set.Spec.Units), Schedule: set.Spec.Schedule, Placement: set.Spec.Placement,
	})
	if status.Code(err) == codes.InvalidArgument {
		return nil, cluster.Problem("InvalidSpec", "%s", status.Convert(err).Message())
	}
	return capacity, cluster.Unavailable(err)
}

// checkCache fails if the API server has an identity that the cache lacks, or has with an older spec.
func (r *reconciler) checkCache(ctx context.Context, cached *api.IdentityList) error {
	generations := make(map[string]int64, len(cached.Items))
	for n := range cached.Items {
		generations[cached.Items[n].Name] = cached.Items[n].Generation
	}
	var current metav1.PartialObjectMetadataList
	current.SetGroupVersionKind(api.GroupVersion.WithKind("IdentityList"))
	if err := r.uncached.List(ctx, &current, client.InNamespace(r.Namespace)); err != nil {
		return err
	}
	for _, i := range current.Items {
		if generation, found := generations[i.Name]; !found || generation != i.Generation {
			return cluster.Progress("Scaling", "the Identity %s has just changed", i.Name)
		}
	}
	return nil
}
