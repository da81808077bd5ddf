package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL about layers and the origin of the state.
var (
	readGenesisSQL  = statement("read_genesis")
	writeGenesisSQL = statement("write_genesis")
	writeLayersSQL  = statement("write_layers")
	layerAtSQL      = statement("layer_at")
	tipSQL          = statement("tip")
	lockLayersSQL   = statement("lock_layers")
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
	var id, sum []byte
	var layer, restored int64
	err = q.QueryRow(ctx, readGenesisSQL).Scan(&id, &sum, &layer, &restored)
	if store.NotFound(err) {
		return Genesis{}, false, nil
	}
	if err != nil {
		return Genesis{}, false, fmt.Errorf("read genesis: %w", err)
	}
	return Genesis{wire.Hash20(id), wire.Hash32(sum), wire.LayerID(layer), wire.LayerID(restored)}, true, nil
}

// WriteGenesisTx returns false if there is a genesis already.
func WriteGenesisTx(ctx context.Context, tx pgx.Tx, g Genesis) (bool, error) {
	tag, err := tx.Exec(ctx, writeGenesisSQL, g.ID[:], g.AccountsSum[:], int64(g.Effective), int64(g.Restored))
	if err != nil {
		return false, fmt.Errorf("write genesis: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// PinPostRules stores the PoST parameters of the network, unless the genesis has some.
func PinPostRules(ctx context.Context, q store.Execer, rules string) error {
	if _, err := q.Exec(ctx, `UPDATE genesis SET post_rules = $1 WHERE post_rules = ''`, rules); err != nil {
		return fmt.Errorf("store PoST parameters: %w", err)
	}
	return nil
}

// WriteRules replaces the pinned and the scheduled settings, unless rules is empty.
func WriteRules(ctx context.Context, q store.Execer, rules string) error {
	if _, err := q.Exec(ctx, `UPDATE genesis SET rules = $1 WHERE $1 NOT IN ('', rules)`, rules); err != nil {
		return fmt.Errorf("store rules: %w", err)
	}
	return nil
}

// Layer is an applied layer.
type Layer struct {
	ID wire.LayerID
	// Seq distinguishes this application of the layer from one that was reverted.
	Seq   int64
	Block wire.BlockID
	// Root is nil for the layer that the state started from.
	Root *wire.Hash32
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
	rows, _ := tx.Query(ctx, writeLayersSQL, // rows has the error
		store.Column(layers, func(l *Layer) int64 { return int64(l.ID) }),
		store.Column(layers, func(l *Layer) []byte { return l.Block[:] }),
		store.Column(layers, func(l *Layer) []byte {
			if l.Root == nil {
				return nil
			}
			return l.Root[:]
		}),
		store.Column(layers, func(l *Layer) int64 { return int64(l.Executed) }),
		store.Column(layers, func(l *Layer) int64 { return int64(l.Ineffective) }))
	var layer, seq int64
	_, err := pgx.ForEachRow(rows, []any{&layer, &seq}, func() error {
		layers[wire.LayerID(layer)-layers[0].ID].Seq = seq
		return nil
	})
	if err != nil {
		return fmt.Errorf("write layer %v: %w", layers[0].ID, err)
	}
	return nil
}

// ErrNoGenesis means that the database is empty.
var ErrNoGenesis = errors.New("state has no genesis")

// Tip returns the highest applied layer.
func Tip(ctx context.Context, q store.Querier) (Layer, error) {
	l, found, err := scanLayer(q.QueryRow(ctx, tipSQL))
	if err == nil && !found {
		err = ErrNoGenesis
	}
	return l, err
}

// LayerAt returns false if the layer is not applied.
func LayerAt(ctx context.Context, q store.Querier, layer wire.LayerID) (Layer, bool, error) {
	return scanLayer(q.QueryRow(ctx, layerAtSQL, int64(layer)))
}

func scanLayer(row pgx.Row) (l Layer, found bool, err error) {
	var id, executed, ineffective int64
	var block, root []byte
	err = row.Scan(&id, &l.Seq, &block, &root, &executed, &ineffective)
	if store.NotFound(err) {
		return Layer{}, false, nil
	}
	if err != nil {
		return Layer{}, false, fmt.Errorf("read layer: %w", err)
	}
	l.ID, l.Block = wire.LayerID(id), wire.BlockID(block)
	l.Executed, l.Ineffective = uint32(executed), uint32(ineffective)
	if root != nil {
		r := wire.Hash32(root)
		l.Root = &r
	}
	return l, true, nil
}

// LockLayersTx serialises the transactions that change applied layers.
func LockLayersTx(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, lockLayersSQL); err != nil {
		return fmt.Errorf("lock layers: %w", err)
	}
	return nil
}
