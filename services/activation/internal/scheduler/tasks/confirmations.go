package tasks

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A restored database has the confirmations of its time, which an operator may have withdrawn since. Nothing in it
// tells a snapshot of its volume from a crash. So confirmations hold only in the incarnation in which they were given
// (store.Incarnation), unless the caller has evidence from outside of the database.

// WithdrawRestored withdraws all confirmations if the database may have been restored since they were given. It must
// precede everything that stores a confirmation or acts on one.
func (q *Queue) WithdrawRestored(ctx context.Context) error {
	incarnation, err := store.Incarnation(ctx, q.db)
	if err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	hold, err := store.Query[bool](ctx, q.db, statement("confirmations_hold"), incarnation).One()
	if err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	if hold {
		return nil
	}
	plans, err := q.reconcileUnchecked(ctx, func(r *reconciliation) error { return r.withdrawConfirmations(ctx) })
	if err != nil {
		return fmt.Errorf("withdraw confirmations: %w", err)
	}
	if len(plans) > 0 {
		q.log.Warn("the database may have been restored; confirmations to delete or compute labels are withdrawn",
			"identities", len(plans))
		q.notifyWaiters()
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
	tasks, err := store.Query[int64](ctx, r, statement("withdraw_confirmations")).All()
	if err != nil {
		return err
	}
	if err := cancelTasks(ctx, r, tasks); err != nil {
		return err
	}
	return r.replan(ctx, ids...)
}

// StoreCleanStop stores the description of something outside of the database that shows that the only node of this
// database has stopped now.
func (q *Queue) StoreCleanStop(ctx context.Context, evidence string) error {
	incarnation, err := store.Incarnation(ctx, q.db)
	if err != nil {
		return err
	}
	return store.Exec(ctx, q.db, statement("store_clean_stop"), incarnation, evidence)
}

// ResumeAfterCleanStop keeps the confirmations if the evidence is that of StoreCleanStop. Empty evidence is none.
func (q *Queue) ResumeAfterCleanStop(ctx context.Context, evidence string) error {
	incarnation, err := store.Incarnation(ctx, q.db)
	if err != nil {
		return err
	}
	if err := store.Exec(ctx, q.db, statement("resume_after_clean_stop"), incarnation, evidence); err != nil {
		return fmt.Errorf("check confirmations: %w", err)
	}
	return q.WithdrawRestored(ctx)
}
