package replay

import (
	"context"
	_ "embed" // the queries
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Queries for the services' results. They are here because only a replay needs them.
var (
	comparePoetsSQL        = statement("compare_poets")
	compareATXsSQL         = statement("compare_atxs")
	compareBallotsSQL      = statement("compare_ballots")
	compareLayersSQL       = statement("compare_layers")
	compareBlocksSQL       = statement("compare_blocks")
	compareCertificatesSQL = statement("compare_certificates")
	compareResultsSQL      = statement("compare_results")
	comparePendingSQL      = statement("compare_pending")
	compareBeaconsSQL      = statement("compare_beacons")
	compareMaliciousSQL    = statement("compare_malicious")
	compareMarriagesSQL    = statement("compare_marriages")
)

// index reads rows into a map. scan returns the key and the value of a row.
func index[K comparable, V any](
	ctx context.Context, r *run, what, sql string, scan func(pgx.CollectableRow) (K, V, error), args ...any,
) (map[K]V, error) {
	var out map[K]V
	err := r.query(ctx, "compare "+what, func(ctx context.Context) error {
		rows, err := r.target.DB().Query(ctx, sql, args...)
		if err != nil {
			return err
		}
		defer rows.Close()
		out = make(map[K]V)
		for rows.Next() {
			k, v, err := scan(rows)
			if err != nil {
				return err
			}
			if _, twice := out[k]; twice {
				return fmt.Errorf("duplicate key %v", k)
			}
			out[k] = v
		}
		return rows.Err()
	})
	return out, err
}

// byID reads rows whose first column is an id; columns returns the targets of the others.
func byID[K ~[20]byte | ~[32]byte, V any](
	ctx context.Context, r *run, what, sql string, columns func(*V) []any, args ...any,
) (map[K]V, error) {
	return index(ctx, r, what, sql, func(rows pgx.CollectableRow) (id K, v V, err error) {
		var key []byte
		if err := rows.Scan(append([]any{&key}, columns(&v)...)...); err != nil {
			return id, v, err
		}
		return *optional[K](key), v, nil
	}, args...)
}

// optional converts a nullable column to an id.
func optional[T ~[20]byte | ~[24]byte | ~[32]byte](b []byte) *T {
	if b == nil {
		return nil
	}
	var id T
	for i := range min(len(b), len(id)) {
		id[i] = b[i]
	}
	return &id
}
