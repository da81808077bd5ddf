package state

import (
	"context"
	"iter"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CheckpointVersions reads the versions of all accounts up to a layer, ascending by address and layer,
// row by row.
func CheckpointVersions(ctx context.Context, q store.Querier, layer wire.LayerID) iter.Seq2[wire.Account, error] {
	return store.Query[wire.Account](ctx, q, statement("checkpoint_versions"), layer).Into(func(a *wire.Account) []any {
		return []any{&a.Address, &a.Layer, &a.Balance, &a.NextNonce, &a.TemplateAddress, &a.State}
	}).Stream()
}
