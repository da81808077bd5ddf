package storage

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Requests are the sizes that the settings of a process request of identities that have no size of their own.
type Requests struct {
	// Held are the identities of the process. So the settings of only one process count for each identity.
	Held []wire.NodeID
	// Units is for all except the supervised identity, which has SupervisedUnits.
	Units, SupervisedUnits uint32
	Supervised             wire.NodeID
}

// Reconcile replans all data that may have to change. Announcements and results do that at once, so this is for changed
// options, first ATXs, and workers that have fallen silent. It also counts the identities that need an operator.
func (ctl *Controller) Reconcile(ctx context.Context, r *Requests) error {
	// The supervised identity (key file local.key) has a requested size of its own.
	supervisedTooLarge, err := store.Query[bool](ctx, ctl.db, statement("store_default_units"), pgx.StrictNamedArgs{
		"node_ids": r.Held, "units": r.Units, "supervised": r.Supervised, "supervised_units": r.SupervisedUnits,
	}).One()
	if err != nil {
		return fmt.Errorf("store requested units: %w", err)
	}
	plans, err := ctl.replanUnsettled(ctx)
	if err != nil {
		return err
	}

	undecided := 0
	if supervisedTooLarge {
		undecided++
	}
	for _, plan := range plans {
		if plan.Undecided && slices.Contains(r.Held, plan.Observed.Node) {
			undecided++
		}
	}
	ctl.otherSize.Set(float64(undecided))
	health.Of(ctl.log).Set(undecided > 0, health.Finding{Code: health.PostDataSizeDiffers, Value: float64(undecided)})
	unavailable, err := store.Query[float64](ctx, ctl.db, statement("count_unavailable")).One()
	if err != nil {
		return err
	}
	ctl.unavailable.Set(unavailable)
	return nil
}

func (ctl *Controller) replanUnsettled(ctx context.Context) ([]*inventory.Plan, error) {
	ids, err := read.Unsettled(ctx, ctl.db)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	return ctl.reconcile(ctx, func(r *reconciliation) error {
		if err := r.confirmPlans(ctx, ids); !errors.Is(err, errChanged) {
			return err
		}
		if err := r.lock(ctx, ids...); err != nil {
			return err
		}
		return r.replan(ctx, ids...)
	})
}
