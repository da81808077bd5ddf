package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Genesis is the origin of the state.
type Genesis struct {
	ID wire.Hash20
	// AccountsSum is the hash of the network's genesis accounts.
	AccountsSum wire.Hash32
	// Effective is the layer of the first accounts.
	Effective wire.LayerID
	// Restored is the layer that a checkpoint was restored at; 0 without one.
	Restored wire.LayerID
}

// ReadGenesis returns false if the database is empty.
func ReadGenesis(ctx context.Context, q store.Querier) (g Genesis, found bool, err error) {
	return store.Query[Genesis](ctx, q, statement("read_genesis")).Find()
}

// WriteGenesisTx returns false if there is a genesis already.
func WriteGenesisTx(ctx context.Context, tx pgx.Tx, g Genesis, postRules string) (bool, error) {
	tag, err := tx.Exec(ctx, statement("write_genesis"), pgx.StrictNamedArgs{
		"genesis_id": g.ID, "accounts_sum": g.AccountsSum, "effective_layer": g.Effective, "restored": g.Restored,
		"post_rules": postRules,
	})
	if err != nil {
		return false, fmt.Errorf("write genesis: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// MoveGenesisTx makes a layer the effective genesis and the tip. It must be after all executed layers.
func MoveGenesisTx(ctx context.Context, tx pgx.Tx, effective wire.LayerID) error {
	if err := store.Exec(ctx, tx, statement("delete_unused_genesis")); err != nil {
		return err
	}
	// The lists may include the marker that was just deleted.
	if err := store.Exec(ctx, tx, statement("revert_listed"), effective); err != nil {
		return err
	}
	if err := store.Exec(ctx, tx, statement("move_genesis"), effective); err != nil {
		return err
	}
	return WriteLayersTx(ctx, tx, []Layer{{ID: effective}})
}

// WriteRules replaces the pinned and the scheduled settings, unless rules is empty.
func WriteRules(ctx context.Context, q store.Execer, rules string) error {
	return store.Exec(ctx, q, statement("set_rules"), rules)
}

// Layer is an applied layer.
type Layer struct {
	ID wire.LayerID `db:"layer"`
	// Seq distinguishes this application of the layer from one that was reverted.
	Seq   int64
	Block wire.BlockID `db:"applied_block"`
	// Root is nil for the layer that the state started from.
	Root *wire.Hash32 `db:"state_root"`
	// Executed and Ineffective count the block's transactions.
	Executed, Ineffective uint32
}

// StateRoot returns the root, zero if there is none.
func (l *Layer) StateRoot() wire.Hash32 {
	if l.Root == nil {
		return wire.Hash32{}
	}
	return *l.Root
}

// WriteLayersTx writes the markers of consecutive layers and sets their Seq.
func WriteLayersTx(ctx context.Context, tx pgx.Tx, layers []Layer) error {
	seqs, err := store.Map[wire.LayerID, int64](ctx, tx, statement("write_layers"), pgx.StrictNamedArgs{
		"layers":      slicesx.Map(layers, func(l *Layer) int64 { return int64(l.ID) }),
		"blocks":      slicesx.Map(layers, func(l *Layer) []byte { return l.Block[:] }),
		"roots":       slicesx.Map(layers, func(l *Layer) *wire.Hash32 { return l.Root }),
		"executed":    slicesx.Map(layers, func(l *Layer) int64 { return int64(l.Executed) }),
		"ineffective": slicesx.Map(layers, func(l *Layer) int64 { return int64(l.Ineffective) }),
	})
	for layer, seq := range seqs {
		layers[layer-layers[0].ID].Seq = seq
	}
	return err
}

// ErrNoGenesis means that the database is empty.
var ErrNoGenesis = errors.New("state has no genesis")

// Tip returns the highest applied layer.
func Tip(ctx context.Context, q store.Querier) (Layer, error) {
	l, found, err := store.Query[Layer](ctx, q, statement("tip")).Find()
	if err == nil && !found {
		err = ErrNoGenesis
	}
	return l, err
}

// LayerAt returns false if the layer is not applied.
func LayerAt(ctx context.Context, q store.Querier, layer wire.LayerID) (Layer, bool, error) {
	return store.Query[Layer](ctx, q, statement("layer_at"), layer).Find()
}

// LockLayersTx serialises the transactions that change applied layers.
func LockLayersTx(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("lock_layers"))
}
