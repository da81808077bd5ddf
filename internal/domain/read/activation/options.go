package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// OptionsOf reads the options of an identity; they are zero if none were set.
func OptionsOf(ctx context.Context, q store.Querier, id wire.NodeID) (contract.IdentityOptions, error) {
	return store.Query[contract.IdentityOptions](ctx, q, statement("options"), id).
		Into(func(i *contract.IdentityOptions) []any {
			return []any{&i.Units, &i.Coinbase, &i.Placement, &i.Schedule, &i.Shrink, &i.Deletable}
		}).One()
}
