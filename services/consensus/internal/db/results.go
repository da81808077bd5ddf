package db

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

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
		copyResults(ctx, tx, "layers", r.Layers, func(l *Layer) []any {
			var hash []byte
			if l.Hash != nil {
				hash = l.Hash[:]
			}
			return []any{int64(l.Layer), l.Coin, l.Processed, hash}
		}, "layer", "weak_coin", "processed", "aggregated_hash"),
		copyResults(ctx, tx, "block_validity", r.Validity, func(v *Validity) []any {
			return []any{v.Block[:], int64(v.Layer), v.Valid}
		}, "block", "layer", "valid"),
		copyResults(ctx, tx, "certificates", r.Outputs, func(o *Output) []any {
			return []any{int64(o.Layer), o.Block[:], o.Certificate, o.Valid}
		}, "layer", "block", "blob", "valid"),
		copyResults(ctx, tx, "beacons", r.Beacons, func(b *EpochBeacon) []any {
			return []any{int64(b.Epoch), b.Beacon[:]}
		}, "epoch", "beacon"),
	)
}

func copyResults[T any](
	ctx context.Context, tx pgx.Tx, table string, rows []T, values func(*T) []any, columns ...string,
) error {
	if len(rows) == 0 {
		return nil
	}
	source := pgx.CopyFromSlice(len(rows), func(i int) ([]any, error) { return values(&rows[i]), nil })
	if _, err := tx.CopyFrom(ctx, pgx.Identifier{table}, columns, source); err != nil {
		return fmt.Errorf("store %s: %w", table, err)
	}
	return nil
}
