package storage

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// To lock a row is to write it. So the periodic reconciliations first look without locking any identity. They store no
// plan that they have made in this way.

// errChanged means that identities must be locked and replanned.
var errChanged = errors.New("PoST data or its plans have changed")

// errDiskChanged is errChanged for a disk that is new, or differs in more than its copies and its free space.
var errDiskChanged = fmt.Errorf("%w: the disk", errChanged)

// confirmPlans returns errChanged unless replan would do nothing.
func (r *reconciliation) confirmPlans(ctx context.Context, ids []wire.NodeID) (err error) {
	if len(ids) == 0 {
		return nil
	}
	r.plans, err = r.decide(ctx, ids)
	if err == nil && slices.ContainsFunc(r.plans, r.changesAnything) {
		return errChanged
	}
	return err
}

func (r *reconciliation) changesAnything(plan *inventory.Plan) bool {
	planned := plan.Tasks(r.controller.WorkerTimeout())
	changesTasks := concernsWorkers(plan, planned) || planned.Update != 0
	isVerifying := plan.Observed.Verification.Unused != 0
	shouldVerify := plan.Verifying != nil
	var changes pgx.Batch
	r.queueChanges(&changes, plan)
	return changesTasks || isVerifying != shouldVerify || changes.Len() > 0
}

// repeatAnnouncement is storeAnnouncement for a disk on which nothing has changed. For any other disk it returns
// errChanged, which undoes its writes.
func (r *reconciliation) repeatAnnouncement(ctx context.Context, announced *announcement) error {
	if !wasScanned(announced) {
		return errDiskChanged
	}
	ids, err := r.identitiesOf(ctx, announced)
	if err != nil {
		return err
	}
	if err := r.lockUnchangedDisk(ctx, announced); err != nil {
		return err
	}
	if err := r.storeDisk(ctx, announced); err != nil {
		return err
	}
	if err := r.storeCapacity(ctx, announced); err != nil {
		return err
	}
	// This follows the capacity, which would count a reservation that is made meanwhile as part of the scan.
	if err := r.confirmCopies(ctx, announced); err != nil {
		return err
	}
	if err := r.confirmPlans(ctx, ids); err != nil {
		return err
	}
	return r.forgetUnneeded(ctx, announced, ids)
}

// lockUnchangedDisk returns errDiskChanged unless the disk is stored as it is announced.
func (r *reconciliation) lockUnchangedDisk(ctx context.Context, announced *announcement) error {
	isSameDisk, err := store.Query[bool](ctx, r, statement("lock_unchanged_disk"), pgx.StrictNamedArgs{
		"disk": announced.Disk, "place": announced.Place, "worker": announced.Worker.Process(),
		"status": announced.Status,
	}).OrZero()
	if err == nil && !isSameDisk {
		return errDiskChanged
	}
	return err
}

// confirmCopies returns errChanged unless the copies of the disk are stored as they are announced.
func (r *reconciliation) confirmCopies(ctx context.Context, announced *announcement) error {
	update, err := r.compareCopies(ctx, announced)
	if err == nil && update.batch.Len() > 0 {
		return errChanged
	}
	return err
}
