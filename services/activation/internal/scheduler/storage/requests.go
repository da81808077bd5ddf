package storage

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// A worker has diskRequestTimeout to answer a request about a disk. The answer is looked for every diskRequestPoll.
const diskRequestTimeout, diskRequestPoll = 25 * time.Second, 100 * time.Millisecond

// Drain starts, changes or cancels the drains of some disks, and replans the identities on them.
func (ctl *Controller) Drain(ctx context.Context, r contract.DrainRequest) error {
	var all []wire.NodeID
	onDisk := make(map[string][]wire.NodeID)
	for _, disk := range r.Disks {
		ids, err := read.OnDisk(ctx, ctl.db, disk)
		if err != nil {
			return fmt.Errorf("store drain of disk: %w", err)
		}
		all = append(all, ids...)
		onDisk[disk] = ids
	}
	return ctl.storeRequest(ctx, "drain of disk", all, !r.Cancel, func(batch *pgx.Batch) {
		for _, disk := range r.Disks {
			queueDrain(batch, &r, disk, onDisk[disk])
		}
		queueConfirmations(batch, r.Deletions)
		batch.Queue(statement("confirm_computing"), r.MayCompute, all)
	})
}

func queueDrain(batch *pgx.Batch, r *contract.DrainRequest, disk string, ids []wire.NodeID) {
	queueWithdrawals(batch, ids, disk, r.Cancel)
	if r.Cancel {
		batch.Queue(statement("cancel_drain"), disk, ids)
		return
	}
	batch.Queue(statement("begin_drain"), disk, ids)
	batch.Queue(statement("forget_moves_to_disk"), disk, ids)
	batch.Queue(statement("set_drain_options"), pgx.StrictNamedArgs{
		"disk": disk, "destination": tasks.Sanitize(r.Destination), "rate": tasks.BoundedCount(r.Rate),
		"keep_device": r.KeepDevice,
	})
}

// Move starts, changes or cancels the moves of identities. One without data gets its first disk at the destination.
func (ctl *Controller) Move(ctx context.Context, r contract.MoveRequest) error {
	cancels := r.Destination == ""
	return ctl.storeRequest(ctx, "move", r.Nodes, !cancels, func(batch *pgx.Batch) {
		batch.Queue(statement("add_identities"), r.Nodes)
		batch.Queue(statement("set_move"), r.Nodes, tasks.Sanitize(r.Destination), tasks.BoundedCount(r.Rate))
		const allDisks = ""
		queueWithdrawals(batch, r.Nodes, allDisks, cancels)
		queueConfirmations(batch, r.Deletions)
		batch.Queue(statement("confirm_computing"), r.MayCompute, r.Nodes)
	})
}

// Prune stores or withdraws the confirmations to delete some copies.
func (ctl *Controller) Prune(ctx context.Context, r contract.PruneRequest) error {
	confirms := slices.ContainsFunc(r.Deletions, func(d contract.Deletion) bool { return d.Bytes > 0 })
	return ctl.storeRequest(ctx, "deletions", ownersOf(r.Deletions), confirms, func(batch *pgx.Batch) {
		queueConfirmations(batch, r.Deletions)
	})
}

func ownersOf(deletions []contract.Deletion) []wire.NodeID {
	return slicesx.Map(deletions, func(d *contract.Deletion) wire.NodeID { return d.Node })
}

func queueConfirmations(batch *pgx.Batch, deletions []contract.Deletion) {
	copies := slicesx.Map(deletions, func(d *contract.Deletion) int64 { return d.Copy })
	bytes := slicesx.Map(deletions, func(d *contract.Deletion) int64 { return tasks.BoundedCount(d.Bytes) })
	batch.Queue(statement("confirm_deletions"), ownersOf(deletions), copies, bytes)
}

func queueWithdrawals(batch *pgx.Batch, ids []wire.NodeID, disk string, cancels bool) {
	batch.Queue(statement("withdraw_deletions"), pgx.StrictNamedArgs{"node_ids": ids, "disk": disk, "cancels": cancels})
}

// storeRequest stores what an operator requests for some identities, and replans them. What has failed for them is
// tried again at once. adopts is set if the operator has confirmed the copies that they use.
func (ctl *Controller) storeRequest(
	ctx context.Context, what string, ids []wire.NodeID, adopts bool, queue func(*pgx.Batch),
) error {
	_, err := ctl.reconcile(ctx, func(r *reconciliation) error {
		if err := r.lock(ctx, ids...); err != nil {
			return err
		}
		var batch pgx.Batch
		queue(&batch)
		batch.Queue(statement("forget_failures"), ids)
		if err := r.SendBatch(ctx, &batch).Close(); err != nil {
			return err
		}
		if adopts {
			if err := r.adoptUsedCopies(ctx, ids); err != nil {
				return err
			}
		}
		return r.replan(ctx, ids...)
	})
	if err != nil {
		return fmt.Errorf("store %s: %w", what, err)
	}
	ctl.Placer.TasksChanged() // new data may have another disk now
	return nil
}

func (r *reconciliation) adoptUsedCopies(ctx context.Context, ids []wire.NodeID) error {
	plans, err := r.decide(ctx, ids)
	if err != nil {
		return err
	}
	var copies []int64
	for _, plan := range plans {
		if plan.AwaitsAdoption() {
			copies = append(copies, plan.Used.ID)
		}
	}
	return store.Exec(ctx, r, statement("adopt_copies"), copies)
}

// ForgetDisk removes a disk with its copies from the inventory. An identity that has used it waits for it, as it would
// for a disk that is not mounted.
func (ctl *Controller) ForgetDisk(ctx context.Context, r contract.ForgetRequest) error {
	ids, err := read.OnDisk(ctx, ctl.db, r.Disk)
	if err == nil {
		_, err = ctl.reconcileIdentities(ctx, ids, func(tx pgx.Tx) error {
			var batch pgx.Batch
			batch.Queue(statement("forget_disk"), r.Disk, r.Place)
			batch.Queue(statement("forget_unknown_identities"), ids)
			return tx.SendBatch(ctx, &batch).Close()
		})
	}
	if err != nil {
		return fmt.Errorf("forget disk: %w", err)
	}
	return nil
}

// ForgetWorker forgets all that a storage worker has reported, except for the disks that identities of the node use.
func (ctl *Controller) ForgetWorker(ctx context.Context, name string) error {
	if err := store.Exec(ctx, ctl.db, statement("forget_workers_of_place"), name); err != nil {
		return fmt.Errorf("forget worker: %w", err)
	}
	disks, err := store.Query[contract.ForgetRequest](ctx, ctl.db, statement("unneeded_disks_of_worker"), name+":").
		All()
	if err != nil {
		return fmt.Errorf("forget worker: %w", err)
	}
	for _, disk := range disks {
		if err := ctl.ForgetDisk(ctx, disk); err != nil {
			return err
		}
	}
	_, err = ctl.reconcile(ctx, func(r *reconciliation) error { return r.forgetRivalsOn(ctx, name) })
	return err
}

// openDiskRequests returns the requests that wait for a worker. It first withdraws those of a restored database.
func (ctl *Controller) openDiskRequests(ctx context.Context, worker string) ([]*contract.DiskRequest, error) {
	if err := ctl.WithdrawRestored(ctx); err != nil {
		return nil, err
	}
	return store.Query[*contract.DiskRequest](ctx, ctl.db, statement("open_disk_requests"), worker).All()
}

// ConfigureDisk passes a request to its worker, which fetches it with its next report, and waits for the result. The
// error is Conflict if the worker refuses it, or does not answer.
func (ctl *Controller) ConfigureDisk(ctx context.Context, r contract.DiskRequest) (contract.DiskResult, error) {
	if err := ctl.WithdrawRestored(ctx); err != nil {
		return contract.DiskResult{}, err
	}
	worker := contract.ParsePlace(r.Place).Worker
	r.Traceparent = tracing.Traceparent(ctx)
	timeout := diskRequestTimeout.Milliseconds()
	id, err := store.Query[int64](ctx, ctl.db, statement("add_disk_request"), worker, r, timeout).One()
	if err != nil {
		return contract.DiskResult{}, fmt.Errorf("store request for a worker: %w", err)
	}
	_ = bus.Notify(ctl.bus, contract.DiskRequested(), contract.None{}) // workers also report regularly

	waiting, cancel := context.WithTimeout(ctx, diskRequestTimeout)
	defer cancel()
	for actor.Sleep(waiting, diskRequestPoll) == nil {
		result, answered, err := store.Query[*contract.DiskResult](ctx, ctl.db, statement("take_disk_result"), id).
			Find()
		switch {
		case err != nil:
			return contract.DiskResult{}, fmt.Errorf("read result of a worker: %w", err)
		case answered && result.Error != "":
			return *result, bus.Errorf(bus.Conflict, "%s", result.Error)
		case answered:
			return *result, nil
		}
	}
	return contract.DiskResult{}, bus.Errorf(bus.Conflict,
		`the storage worker did not respond within %v; check the result with "smeshery disk list"`,
		diskRequestTimeout)
}
