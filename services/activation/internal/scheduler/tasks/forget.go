package tasks

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// forgetOutdatedDisks forgets the disks that were replaced or are long gone, and counts them. A disk with a rival
// stays, because only an operator may give that up.
func (r *reconciliation) forgetOutdatedDisks(
	ctx context.Context, announced *contract.AnnounceRequest,
) (forgotten int64, _ error) {
	type outdated struct {
		Name, Place string
		Seen        time.Time
	}
	disks, err := store.Query[outdated](ctx, r, statement("outdated_disks"), announced.Disk, announced.Place).All()
	if err != nil {
		return 0, err
	}
	for _, disk := range disks {
		mustStay, err := r.hasRival(ctx, disk.Name)
		if err != nil {
			return 0, err
		}
		if mustStay {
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

func (r *reconciliation) hasRival(ctx context.Context, disk string) (bool, error) {
	ids, err := read.OnDisk(ctx, r, disk)
	if err != nil || len(ids) == 0 {
		return false, err
	}
	plans, err := r.decide(ctx, ids)
	return slices.ContainsFunc(plans, func(plan *inventory.Plan) bool { return plan.RivalBytesOn(disk) > 0 }), err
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
