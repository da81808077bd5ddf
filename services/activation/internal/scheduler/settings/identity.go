package settings

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SaveIdentity replaces the options of an identity. restart is set if its worker waits for something that they
// no longer request: a post-service, or new data of another size.
func SaveIdentity(
	ctx context.Context, db *store.DB, id wire.NodeID, keyFile string, o *contract.IdentityOptions,
) (restart bool, err error) {
	var coinbase []byte
	if o.Coinbase != nil {
		coinbase = o.Coinbase[:]
	}
	err = db.QueryRow(ctx, statement("save_identity"), id[:], keyFile, int64(o.Units), coinbase, o.Placement, o.Shrink,
		o.Deletable).Scan(&restart)
	if err != nil {
		return false, fmt.Errorf("store options of identity: %w", err)
	}
	return restart, nil
}

// WithUnits returns the identities whose options have units.
func WithUnits(ctx context.Context, db *store.DB) (map[wire.NodeID]bool, error) {
	found := make(map[wire.NodeID]bool)
	var id []byte
	rows, err := db.Query(ctx, statement("with_units"))
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&id}, func() error { found[wire.NodeID(id)] = true; return nil })
	}
	if err != nil {
		return nil, fmt.Errorf("read options of identities: %w", err)
	}
	return found, nil
}
