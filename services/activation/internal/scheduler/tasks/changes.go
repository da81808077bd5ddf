package tasks

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Requests are the sizes that the settings of a process request of identities without their own.
type Requests struct {
	// Held are the identities of the process. So the settings of only one process count for each.
	Held []wire.NodeID
	// Units is for all except the supervised identity, which has SupervisedUnits.
	Units, SupervisedUnits uint32
	Supervised             wire.NodeID
}

// Reconcile decides again about all data that may have to change. Announcements and results do that at once, so this is
// for changed options, first ATXs, and workers that have fallen silent.
func (q *Queue) Reconcile(ctx context.Context, r *Requests) error {
	larger, err := store.Query[float64](ctx, q.db, statement("default_units"), r.Held, r.Units, r.Supervised,
		r.SupervisedUnits).One()
	if err != nil {
		return fmt.Errorf("store requested units: %w", err)
	}
	ids, err := read.Unsettled(ctx, q.db)
	var plans []*inventory.Plan
	if len(ids) > 0 {
		plans, err = q.reviseData(ctx, ids, func(pgx.Tx) error { return nil })
	}
	if err != nil {
		return err
	}
	for _, p := range plans {
		if p.Undecided && slices.Contains(r.Held, p.Observed.Node) {
			larger++
		}
	}
	q.metrics.larger.Set(larger)
	return nil
}

// reviseData makes a change that concerns some identities, and decides about them.
func (q *Queue) reviseData(
	ctx context.Context, ids []wire.NodeID, change func(pgx.Tx) error,
) ([]*inventory.Plan, error) {
	return q.revise(ctx, func(r *revision) error {
		if err := r.lock(ctx, ids...); err != nil {
			return err
		}
		if err := change(r); err != nil {
			return err
		}
		return r.decide(ctx, ids...)
	})
}

// Drain stores that a disk is drained, or is not any more.
func (q *Queue) Drain(ctx context.Context, r contract.DrainRequest) error {
	sql := statement("drain")
	if r.Cancel {
		sql = statement("cancel_drain")
	}
	ids, err := read.OnDisk(ctx, q.db, r.Disk)
	if err == nil {
		_, err = q.reviseData(ctx, ids, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, sql, r.Disk, ids)
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("store drain of disk: %w", err)
	}
	return nil
}
