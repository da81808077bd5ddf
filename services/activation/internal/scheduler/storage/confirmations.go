package storage

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// A restored database has the confirmations of its time, which an operator may have withdrawn since. Nothing in it
// tells a snapshot of its volume from a crash. So confirmations hold only in the incarnation in which they were given
// (store.Incarnation), unless the caller has evidence from outside of the database.

// WithdrawRestored withdraws all confirmations if the database may have been restored since they were given. It must
// precede everything that stores a confirmation or acts on one.
func (ctl *Controller) WithdrawRestored(ctx context.Context) error {
	incarnation, err := store.Incarnation(ctx, ctl.db)
	if err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	hold, err := store.Query[bool](ctx, ctl.db, statement("confirmations_hold"), incarnation).One()
	if err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	if hold {
		return nil
	}
	plans, err := ctl.reconcileUnchecked(ctx, func(r *reconciliation) error { return r.withdrawConfirmations(ctx) })
	if err != nil {
		return fmt.Errorf("withdraw confirmations: %w", err)
	}
	if len(plans) > 0 {
		ctl.log.Warn("the database may have been restored; confirmations to delete or compute labels are withdrawn",
			"identities", len(plans))
		ctl.NotifyWaiters()
	}
	return nil
}

func (r *reconciliation) withdrawConfirmations(ctx context.Context) error {
	incarnation, err := store.Incarnation(ctx, r)
	if err != nil {
		return err
	}
	isFirst, err := store.Query[bool](ctx, r, statement("enter_incarnation"), incarnation).OrZero()
	if err != nil || !isFirst {
		return err
	}
	ids, err := store.Query[wire.NodeID](ctx, r, statement("identities_with_confirmations")).All()
	if err != nil {
		return err
	}
	if err := r.lock(ctx, ids...); err != nil {
		return err
	}
	open, err := store.Query[int64](ctx, r, statement("withdraw_confirmations")).All()
	if err != nil {
		return err
	}
	if err := tasks.CancelIDs(ctx, r, open); err != nil {
		return err
	}
	return r.replan(ctx, ids...)
}

// StoreCleanStop stores the description of something outside of the database that shows that the only node of this
// database has stopped now.
func (ctl *Controller) StoreCleanStop(ctx context.Context, evidence string) error {
	incarnation, err := store.Incarnation(ctx, ctl.db)
	if err != nil {
		return err
	}
	return store.Exec(ctx, ctl.db, statement("store_clean_stop"), incarnation, evidence)
}

// ResumeAfterCleanStop keeps the confirmations if the evidence is that of StoreCleanStop. Empty evidence is none.
func (ctl *Controller) ResumeAfterCleanStop(ctx context.Context, evidence string) error {
	incarnation, err := store.Incarnation(ctx, ctl.db)
	if err != nil {
		return err
	}
	if err := store.Exec(ctx, ctl.db, statement("resume_after_clean_stop"), incarnation, evidence); err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	return ctl.WithdrawRestored(ctx)
}
