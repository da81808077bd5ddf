package storage

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// reconciliation is a transaction that changes copies or requests, and stores the plans that follow from them.
type reconciliation struct {
	pgx.Tx
	controller *Controller
	plans      []*inventory.Plan
	// changed has the plans that use another copy or need another task than before.
	changed      []*inventory.Plan
	availability []availabilityChange
	// submitted has the kinds of the tasks that it has submitted.
	submitted []contract.TaskKind
}

// reconcile runs a reconciliation, and returns its plans. It logs and notifies only after the commit.
func (ctl *Controller) reconcile(ctx context.Context, change func(*reconciliation) error) ([]*inventory.Plan, error) {
	if err := ctl.WithdrawRestored(ctx); err != nil {
		return nil, err
	}
	return ctl.reconcileUnchecked(ctx, change)
}

// reconcileUnchecked is reconcile without the check that the stored confirmations hold.
func (ctl *Controller) reconcileUnchecked(
	ctx context.Context, change func(*reconciliation) error,
) ([]*inventory.Plan, error) {
	var r *reconciliation
	err := store.RetryTx(ctx, ctl.db, func(tx pgx.Tx) error {
		r = &reconciliation{Tx: tx, controller: ctl}
		return change(r)
	})
	if err != nil {
		return nil, err
	}
	ctl.notifyAvailability(r.availability)
	ctl.notifyChangedPlans(r.changed)
	slices.Sort(r.submitted)
	for _, kind := range slices.Compact(r.submitted) {
		ctl.announceWork(kind)
	}
	return r.plans, nil
}

// reconcileIdentities locks some identities, makes a change that concerns them, and replans them.
func (ctl *Controller) reconcileIdentities(
	ctx context.Context, ids []wire.NodeID, change func(pgx.Tx) error,
) ([]*inventory.Plan, error) {
	return ctl.reconcile(ctx, func(r *reconciliation) error {
		if err := r.lock(ctx, ids...); err != nil {
			return err
		}
		if err := change(r); err != nil {
			return err
		}
		return r.replan(ctx, ids...)
	})
}

// notifyChangedPlans logs the plans that move or resize data, and wakes the waiters and the workers.
func (ctl *Controller) notifyChangedPlans(changed []*inventory.Plan) {
	if len(changed) == 0 {
		return
	}
	for _, plan := range changed {
		if plan.Change != "" || leavesOldCopy(plan) {
			ctl.log.Info("plan for PoST data changed", "smesher", plan.Observed.Node, "place", plan.Place,
				"dir", plan.Dir, "change", plan.Change)
		}
	}
	ctl.NotifyWaiters()
	ctl.Placer.TasksChanged()
	for _, kind := range contract.TaskKindsWith(func(t contract.TaskTraits) bool { return t.WakesOnNewPlan }) {
		ctl.NotifyWorkers(kind)
	}
}

// lock keeps other reconciliations away from some identities. It must come before any change of their copies.
func (r *reconciliation) lock(ctx context.Context, ids ...wire.NodeID) error {
	return store.Exec(ctx, r, statement("lock_identities"), ids)
}

// replan makes new plans for locked identities, and stores their tasks and their choices.
func (r *reconciliation) replan(ctx context.Context, ids ...wire.NodeID) (err error) {
	if len(ids) == 0 {
		return nil
	}
	r.plans, err = r.decide(ctx, ids)
	if err != nil {
		return err
	}
	for _, plan := range r.plans {
		changes := plan.Tasks(r.controller.WorkerTimeout())
		if err := r.storeTasks(ctx, plan, changes); err != nil {
			return fmt.Errorf("change PoST data of %s: %w", plan.Observed.Node, err)
		}
		if err := r.storeVerification(ctx, plan); err != nil {
			return fmt.Errorf("verify PoST data of %s: %w", plan.Observed.Node, err)
		}
		if concernsWorkers(plan, changes) {
			r.changed = append(r.changed, plan)
		}
	}
	return r.storeChoices(ctx)
}

func (r *reconciliation) decide(ctx context.Context, ids []wire.NodeID) ([]*inventory.Plan, error) {
	datasets, err := read.Datasets(ctx, r, ids)
	if err != nil {
		return nil, err
	}
	disks, now, err := read.DisksFor(ctx, r, datasets)
	if err != nil {
		return nil, err
	}
	farm := &inventory.Farm{Disks: disks, Now: now, Unit: r.controller.unitBytes(), Epoch: r.controller.cfg.Epoch}
	return slicesx.Map(datasets, farm.Decide), nil
}

// concernsWorkers reports whether a plan may give a worker a task, or take one away.
func concernsWorkers(plan *inventory.Plan, changes inventory.Tasks) bool {
	dataChanged := !plan.Observed.Covers(plan.Location) || plan.UnavailableReason != plan.Observed.UnavailableReason
	tasksChanged := changes.Submit || changes.Restart || len(changes.Cancel) > 0 || len(changes.Trials) > 0
	return dataChanged || tasksChanged
}

// storeTasks cancels the tasks that a plan does not need, and gives its work to a new or an open task.
func (r *reconciliation) storeTasks(ctx context.Context, plan *inventory.Plan, changes inventory.Tasks) error {
	if err := tasks.CancelIDs(ctx, r, changes.Cancel); err != nil {
		return err
	}
	for i := range changes.Trials {
		if err := r.submitWork(ctx, plan, &changes.Trials[i]); err != nil {
			return err
		}
	}
	switch {
	case changes.Submit:
		return r.submitWork(ctx, plan, &plan.Work)
	case changes.Restart:
		return tasks.RestartWithWork(ctx, r, changes.Update, &plan.Work)
	case changes.Update != 0:
		return tasks.SetWork(ctx, r, changes.Update, &plan.Work)
	default:
		return nil
	}
}

func (r *reconciliation) submitWork(ctx context.Context, plan *inventory.Plan, work *farm.Work) error {
	s := &tasks.Submission{Kind: work.Kind, Node: plan.Observed.Node, RepeatCompleted: true, Work: work}
	if fill := specOf(s.Kind).fillFromPlan; fill != nil {
		if err := fill(r, ctx, plan, s); err != nil {
			return err
		}
	}
	_, err := r.submit(ctx, s)
	return err
}
