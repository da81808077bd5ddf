package db

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MergeScheduleTx stores the option and the last challenge of a state, each unless the row has a newer one. It
// returns the row.
func MergeScheduleTx(ctx context.Context, tx pgx.Tx, id wire.NodeID, state *schedule.State) (schedule.State, error) {
	query := store.Query[schedule.State](ctx, tx, statement("merge_schedule"), pgx.StrictNamedArgs{
		"node_id":        id,
		"option":         state.Option,
		"assigned":       state.Assigned,
		"changed":        state.Changed,
		"last_challenge": state.Last,
	})
	return query.Into(func(s *schedule.State) []any { return []any{&s.Option, &s.Assigned, &s.Changed, &s.Last} }).One()
}
