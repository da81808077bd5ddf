package identityset

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// placements has the placement of each identity that a set should have, by its name.
type placements map[string]string

func memberName(set *api.IdentitySet, index int) string { return fmt.Sprintf("%s-%d", set.Name, index) }

// skippedNames returns the names that a set must not create, because their keys may sign on another node.
func (r *reconciler) skippedNames(ctx context.Context, members map[string]*api.Identity) (map[string]bool, error) {
	keys := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "SecretList"}}
	err := r.cache.List(ctx, keys, client.InNamespace(r.KeyNamespace), client.HasLabels{api.LabelRetired})
	if err != nil {
		return nil, err
	}
	skipped := make(map[string]bool)
	for n := range keys.Items {
		name := keys.Items[n].Labels[api.LabelIdentity]
		skipped[name] = members[name] == nil
	}
	return skipped, nil
}

func planFixed(set *api.IdentitySet, skipped map[string]bool) placements {
	wanted := make(placements)
	for index := range int(set.Spec.Replicas) {
		if name := memberName(set, index); !skipped[name] {
			wanted[name] = set.Spec.Placement
		}
	}
	return wanted
}

// planFill keeps all members, and adds identities up to the limit. The plan is also valid with an error, which says why
// the set gets no places.
func (r *reconciler) planFill(
	ctx context.Context, set *api.IdentitySet, members map[string]*api.Identity, skipped map[string]bool,
) (placements, error) {
	s := r.snapshot()
	wanted := make(placements)
	for name, i := range members {
		wanted[name] = i.Spec.Placement
	}
	isBelowLimit := func() bool { return len(wanted) < int(set.Spec.Replicas) }
	isFree := func(name string) bool {
		_, isTaken := wanted[name]
		return !isTaken && !skipped[name]
	}
	for _, index := range knownIndexes(set, s) { // an earlier member already has its space
		if name := memberName(set, index); isFree(name) && isBelowLimit() {
			wanted[name] = set.Spec.Placement
		}
	}
	unplaced := unplacedMembers(set, members, s)
	mayGrow := func() bool { return isBelowLimit() && !set.Spec.ExistingKey }
	if !mayGrow() && len(unplaced) == 0 {
		return wanted, nil
	}
	capacity, err := r.freeCapacity(ctx, set, s)
	if err != nil {
		return wanted, err
	}
	set.Status.FitWithMoreSchedules = limitedByProofs(capacity)
	places := wanted.reassign(unplaced, capacity)
	for index := 0; len(places) > 0 && mayGrow(); index++ {
		if name := memberName(set, index); isFree(name) {
			wanted[name] = places[0]
			places = places[1:]
		}
	}
	return wanted, nil
}

// knownIndexes returns the indexes of the set's identities that the node has, in order.
func knownIndexes(set *api.IdentitySet, s *node.Snapshot) (indexes []int) {
	for name := range s.Named {
		index, err := strconv.Atoi(strings.TrimPrefix(name, set.Name+"-"))
		if err == nil && index >= 0 && name == memberName(set, index) {
			indexes = append(indexes, index)
		}
	}
	slices.Sort(indexes)
	return indexes
}

// unplacedMembers returns the members that have no data, and cannot get any on the disk that a fill has chosen.
func unplacedMembers(set *api.IdentitySet, members map[string]*api.Identity, s *node.Snapshot) (names []string) {
	for name, i := range members {
		isPinned := i.Spec.Placement != set.Spec.Placement
		if isPinned && s.Identities[s.Named[name]].Unplaced != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// reassign gives the offered places to the members whose disks take no more data, and returns the remaining places.
func (p placements) reassign(unplaced []string, capacity *pb.Capacity) []string {
	places := capacity.Next
	for _, name := range unplaced {
		isUsable := slices.ContainsFunc(capacity.Disks, func(d *pb.DiskCapacity) bool { return d.Place == p[name] })
		if !isUsable && len(places) > 0 {
			p[name] = places[0]
			places = places[1:]
		}
	}
	return places
}

// limitedByProofs returns for how many identities the disks have free space, but no time in the cycle gaps.
func limitedByProofs(capacity *pb.Capacity) (count int64) {
	for _, disk := range capacity.Disks {
		count += int64(disk.BySpace) - int64(disk.Identities)
	}
	return count
}
