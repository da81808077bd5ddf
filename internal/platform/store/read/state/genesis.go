package state

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var genesisSQL = statement("genesis")

// Genesis is the start of the state.
type Genesis struct {
	// ID is the genesis id of the network.
	ID wire.Hash20
	// Restored is the layer of the restored checkpoint; 0 without one.
	Restored wire.LayerID
}

// ReadGenesis reads the genesis; false before the first start.
func ReadGenesis(ctx context.Context, q store.Querier) (g Genesis, found bool, err error) {
	var raw []byte
	var restored int64
	err = q.QueryRow(ctx, genesisSQL).Scan(&raw, &restored)
	if errors.Is(err, pgx.ErrNoRows) {
		return g, false, nil
	}
	if err != nil {
		return g, false, fmt.Errorf("read genesis: %w", err)
	}
	if len(raw) != len(g.ID) {
		return g, false, fmt.Errorf("read genesis: invalid id of %d bytes", len(raw))
	}
	return Genesis{wire.Hash20(raw), wire.LayerID(restored)}, true, nil
}

// PostRules returns the PoST parameters with which the history was validated; empty if none are stored.
func PostRules(ctx context.Context, q store.Querier) (rules string, err error) {
	if err := q.QueryRow(ctx, `SELECT coalesce(max(post_rules), '') FROM state.genesis`).Scan(&rules); err != nil {
		return "", fmt.Errorf("read PoST parameters: %w", err)
	}
	return rules, nil
}
