package settings

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SaveIdentity replaces the options of an identity. restart is set if its worker waits for something that they
// no longer request: a post-service, or new data of another size.
func SaveIdentity(
	ctx context.Context, db *store.DB, id wire.NodeID, keyFile string, o *contract.IdentityOptions,
) (bool, error) {
	return store.Query[bool](ctx, db, statement("save_identity"), id, keyFile, o.Units, o.Coinbase, o.Placement,
		o.Shrink, o.Deletable).One()
}

// WithUnits returns the identities whose options have units.
func WithUnits(ctx context.Context, db *store.DB) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, db, statement("with_units"))
}
