package db

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Results has rows for CopyResultsTx.
type Results struct {
	Layers   []Layer
	Validity []Validity
	Outputs  []Output
	Beacons  []EpochBeacon
}

// Output is a row of certificates.
type Output struct {
	Layer wire.LayerID
	Block wire.BlockID
	// Certificate is encoded; nil if there is none.
	Certificate []byte
	Valid       bool
}

// EpochBeacon is a row of beacons.
type EpochBeacon struct {
	Epoch  wire.EpochID
	Beacon wire.Beacon
}

// CopyResultsTx stores rows that are not stored yet.
func CopyResultsTx(ctx context.Context, tx pgx.Tx, r *Results) error {
	return cmp.Or(
		store.CopyTx(ctx, tx, "layers", r.Layers, func(l *Layer) []any {
			return []any{l.Layer, l.Coin, l.Processed, l.Hash}
		}, "layer", "weak_coin", "processed", "aggregated_hash"),
		store.CopyTx(ctx, tx, "block_validity", r.Validity, func(v *Validity) []any {
			return []any{v.Block, v.Layer, v.Valid}
		}, "block", "layer", "valid"),
		store.CopyTx(ctx, tx, "certificates", r.Outputs, func(o *Output) []any {
			return []any{o.Layer, o.Block, o.Certificate, o.Valid}
		}, "layer", "block", "blob", "valid"),
		store.CopyTx(ctx, tx, "beacons", r.Beacons, func(b *EpochBeacon) []any {
			return []any{b.Epoch, b.Beacon}
		}, "epoch", "beacon"),
	)
}
