package storage

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// storeChoices stores which copy each plan uses, and tells operators about data that was lost by that. It writes
// nothing for plans that change nothing.
func (r *reconciliation) storeChoices(ctx context.Context) (err error) {
	var batch pgx.Batch
	for _, plan := range r.plans {
		r.queueChanges(&batch, plan)
	}
	if batch.Len() == 0 {
		return nil
	}
	if err := r.SendBatch(ctx, &batch).Close(); err != nil {
		return fmt.Errorf("store choice of PoST data: %w", err)
	}
	r.availability, err = publishAvailability(ctx, r)
	return err
}

// queueChanges adds the statements for what a plan changes, apart from its tasks.
func (r *reconciliation) queueChanges(batch *pgx.Batch, plan *inventory.Plan) {
	if isChoiceOutdated(plan) {
		queueChoice(batch, plan, r.controller.labelsPerUnit())
	}
	mustStopProving := plan.AwaitsRival && plan.Observed.Complete
	if leavesOldCopy(plan) || mustStopProving {
		queueSwitchOfCopy(batch, plan.Observed.Node)
	}
	if plan.MoveEnded {
		batch.Queue(statement("end_move"), plan.Observed.Node)
	}
	if plan.Adopts {
		batch.Queue(statement("adopt_copies"), []int64{plan.Used.ID})
	}
	if plan.ConfirmationSpent {
		options := &plan.Observed.Options
		batch.Queue(statement("spend_confirmation"), plan.Observed.Node, options.Units, options.Deletable)
	}
}

// isChoiceOutdated reports whether the stored choice, or the mark of the used copy, differs from a plan.
func isChoiceOutdated(plan *inventory.Plan) bool {
	isMarkedWrongly := func(c *inventory.Copy) bool { return c.Used != (c == plan.Used) }
	return plan.Choice != plan.Observed.Choice || slices.ContainsFunc(plan.Copies, isMarkedWrongly)
}

// leavesOldCopy reports whether the identity had data at a location, and no longer uses that location.
func leavesOldCopy(plan *inventory.Plan) bool {
	old := plan.Observed.Location
	return old.Disk != "" && !old.Covers(plan.Location)
}

// queueChoice adds the statements that mark the used copy, and describe it in post_data.
func queueChoice(batch *pgx.Batch, plan *inventory.Plan, labelsPerUnit uint64) {
	var usedID int64 // no copy has the id 0
	if plan.Used != nil {
		usedID = plan.Used.ID
	}
	batch.Queue(statement("mark_used_copy"), pgx.StrictNamedArgs{"node_id": plan.Observed.Node, "copy_id": usedID})
	batch.Queue(statement("store_choice"), pgx.StrictNamedArgs{
		"node_id":            plan.Observed.Node,
		"disk":               plan.Disk,
		"place":              plan.Place,
		"dir":                plan.Dir,
		"commitment":         plan.Commitment,
		"nonce":              plan.Nonce,
		"units":              plan.Units,
		"growing":            plan.Growing,
		"full_units":         plan.FullUnits,
		"labels_per_unit":    labelsPerUnit,
		"complete":           plan.Complete,
		"finished":           plan.Finished,
		"reinitialize":       plan.Reinitialize,
		"may_compute":        plan.MayCompute,
		"unavailable_reason": plan.UnavailableReason,
	})
}

// queueSwitchOfCopy adds the statements for an identity that switches to another copy. Its running tasks still read the
// old copy, so we requeue them. We also forget past checks and proofs, which say nothing about the new copy.
func queueSwitchOfCopy(batch *pgx.Batch, node wire.NodeID) {
	readers := contract.TaskKindsWith(func(t contract.TaskTraits) bool { return t.FollowsUsedCopy })
	batch.Queue(tasks.Requeue.Of(statement("select_readers_of_used_copy")),
		pgx.StrictNamedArgs{"node_id": node, "kinds": readers})
	batch.Queue(statement("forget_results_of_old_copy"), node)
}
