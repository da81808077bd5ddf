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

// Rules are those with which the history was validated. Each is empty if it is not stored.
type Rules struct {
	// Post has the PoST parameters. Unlike Settings, they are also stored with a snapshot or a checkpoint.
	Post, Settings string
	// Layer is the last applied one, and Epoch the last one with an ATX.
	Layer wire.LayerID
	Epoch wire.EpochID
}

// ReadRules reads the rules.
func ReadRules(ctx context.Context, q store.Querier) (r Rules, err error) {
	if err := q.QueryRow(ctx, `SELECT coalesce(max(post_rules), ''), coalesce(max(rules), ''),
		(SELECT coalesce(max(layer), 0) FROM state.layers),
		(SELECT coalesce(max(publish_epoch), 0) FROM activation.atxs) FROM state.genesis`).
		Scan(&r.Post, &r.Settings, (*uint32)(&r.Layer), (*uint32)(&r.Epoch)); err != nil {
		return r, fmt.Errorf("read rules: %w", err)
	}
	return r, nil
}
