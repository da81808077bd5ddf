package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MergeScheduleTx stores the option and the last challenge of a state, each unless the row has a newer one. It
// returns the row.
func MergeScheduleTx(
	ctx context.Context, tx pgx.Tx, id wire.NodeID, st *schedule.State,
) (row schedule.State, err error) {
	err = tx.QueryRow(ctx, statement("merge_schedule"), id[:], st.Option, st.Assigned, st.Changed, st.Last).
		Scan(&row.Option, &row.Assigned, &row.Changed, &row.Last)
	if err != nil {
		return row, fmt.Errorf("store schedule of identity: %w", err)
	}
	return row, nil
}
