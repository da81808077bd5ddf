package storage

import (
	"context"
	"maps"
	"slices"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

type outdatedDisk struct {
	Name, Place string
	Seen        time.Time
}

// forgetOutdatedDisks forgets the disks that were replaced or are long gone, and counts them. A disk with a rival
// stays, because only an operator may give that up.
func (r *reconciliation) forgetOutdatedDisks(
	ctx context.Context, announced *announcement,
) (forgotten int64, _ error) {
	disks, err := store.Query[outdatedDisk](ctx, r, statement("outdated_disks"), announced.Disk, announced.Place).All()
	if err != nil {
		return 0, err
	}
	hasRival, err := r.disksWithRivals(ctx, disks)
	if err != nil {
		return 0, err
	}
	for _, disk := range disks {
		if hasRival[disk.Name] {
			continue
		}
		deleted, err := r.Exec(ctx, statement("forget_outdated_disk"), disk.Name, disk.Place, disk.Seen)
		if err != nil {
			return 0, err
		}
		forgotten += deleted.RowsAffected()
	}
	return forgotten, nil
}

// disksWithRivals decides each identity of some disks once, however many of them a liar has left behind.
func (r *reconciliation) disksWithRivals(ctx context.Context, disks []outdatedDisk) (map[string]bool, error) {
	identities := make(map[wire.NodeID]bool)
	for _, disk := range disks {
		ids, err := read.OnDisk(ctx, r, disk.Name)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			identities[id] = true
		}
	}
	hasRival := make(map[string]bool)
	if len(identities) == 0 {
		return hasRival, nil
	}
	plans, err := r.decide(ctx, slices.Collect(maps.Keys(identities)))
	for _, plan := range plans {
		for _, rival := range plan.Rivals {
			hasRival[rival.Disk] = true
		}
	}
	return hasRival, err
}

// forgetRivalsOn forgets the copies with which a worker keeps smaller copies from making a first proof.
func (r *reconciliation) forgetRivalsOn(ctx context.Context, worker string) error {
	ids, err := store.Query[wire.NodeID](ctx, r, statement("identities_of_worker"), worker+":").All()
	if err != nil || len(ids) == 0 {
		return err
	}
	if err := r.lock(ctx, ids...); err != nil {
		return err
	}
	plans, err := r.decide(ctx, ids)
	if err != nil {
		return err
	}
	var freed []wire.NodeID
	for _, plan := range plans {
		id := plan.Observed.Node
		for _, rival := range plan.Rivals {
			if rival.On.Place.Worker != worker {
				continue
			}
			if err := store.Exec(ctx, r, statement("forget_copy"), copyArgs(id, rival.Location)); err != nil {
				return err
			}
			freed = append(freed, id)
		}
	}
	return r.replan(ctx, freed...)
}
