package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertExecuting records that a layer is about to be executed before its block exists.
func (q queries) InsertExecuting(ctx context.Context, layer wire.LayerID) error {
	return exec(ctx, q, "record execution", insertExecutingSQL, int64(layer))
}

// DeleteExecuting deletes the records of layers up to one: their outputs are stored, or
// they are not executed.
func (q queries) DeleteExecuting(ctx context.Context, layer wire.LayerID) error {
	return exec(ctx, q, "delete execution", deleteExecutingSQL, int64(layer))
}

// Executing reads the layers whose execution started and whose output is not stored, in
// ascending order.
func (q queries) Executing(ctx context.Context) ([]wire.LayerID, error) {
	rows, err := q.Query(ctx, executingSQL)
	if err != nil {
		return nil, fmt.Errorf("read executions: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (wire.LayerID, error) {
		var layer int64
		err := row.Scan(&layer)
		return wire.LayerID(layer), err
	})
	if err != nil {
		return nil, fmt.Errorf("read executions: %w", err)
	}
	return out, nil
}
