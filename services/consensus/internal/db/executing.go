package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertExecuting records that a layer is about to be executed before its block exists.
func (q queries) InsertExecuting(ctx context.Context, layer wire.LayerID) error {
	return store.Exec(ctx, q, statement("insert_executing"), layer)
}

// DeleteExecuting deletes the records of layers up to one: their outputs are stored, or
// they are not executed.
func (q queries) DeleteExecuting(ctx context.Context, layer wire.LayerID) error {
	return store.Exec(ctx, q, statement("delete_executing"), layer)
}

// Executing reads the layers whose execution started and whose output is not stored, in
// ascending order.
func (q queries) Executing(ctx context.Context) ([]wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("executing")).All()
}
