package store_test

import (
	"math"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestQuery_TypesOfTheProtocol(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	tx, err := storetest.Open(t, storetest.URL(t), "").Begin(ctx)
	require.NoError(t, err)
	defer tx.Rollback(ctx)
	type row struct {
		ID     wire.NodeID
		Block  *wire.BlockID
		Weight uint64
		ATXs   []wire.ATXID
	}
	rows := []row{{wire.NodeID{1}, &wire.BlockID{2}, math.MaxUint64, []wire.ATXID{{3}, {4}}}, {ID: wire.NodeID{5}}}
	require.NoError(t, store.Exec(ctx, tx, "CREATE TEMP TABLE t (a bytea, b bytea, c bigint, d bytea[])"))
	require.NoError(t, store.CopyTx(ctx, tx, "t", rows, func(r *row) []any {
		return []any{r.ID, r.Block, r.Weight, r.ATXs}
	}, "a", "b", "c", "d"))
	got, err := store.Query[row](ctx, tx, "SELECT * FROM t WHERE a = ANY ($1)", []wire.NodeID{{1}, {5}}).All()
	require.NoError(t, err)
	require.Equal(t, rows, got)

	blocks, err := store.Map[int64, wire.BlockID](ctx, tx, "SELECT c, b FROM t")
	require.NoError(t, err)
	require.Equal(t, map[int64]wire.BlockID{-1: {2}, 0: {}}, blocks)

	header := wire.TxHeader{Nonce: 7}
	decoded, err := store.Query[wire.TxHeader](ctx, tx, "SELECT $1::bytea", codec.MustEncode(&header)).One()
	require.NoError(t, err)
	require.Equal(t, header, decoded)

	_, err = store.Set[wire.NodeID](ctx, tx, store.Statements{"blocks": "SELECT b FROM t"}.Named("blocks"))
	require.Regexp(t, "^statement blocks: .*expected 32 bytes, got 20", err)
	_, err = store.Query[wire.NodeID](ctx, tx, "SELECT ''::bytea").One()
	require.ErrorContains(t, err, "expected 32 bytes, got 0")
	_, err = store.Query[wire.LayerID](ctx, tx, "SELECT c FROM t").All()
	require.ErrorContains(t, err, "-1 does not fit")
	none, err := store.Query[row](ctx, tx, "SELECT * FROM t WHERE false").OrNil()
	require.NoError(t, err)
	require.Nil(t, none)
}

// The registered types must cost no more than conversions by hand.
func BenchmarkQuery_Rewards(b *testing.B) {
	const sql = `SELECT n, n, n, repeat('c', 24)::bytea, sha256('') FROM generate_series(1, 100000::bigint) AS n`
	db := storetest.Open(b, storetest.URL(b), "")
	b.Run("registered", func(b *testing.B) {
		for b.Loop() {
			_, err := store.Query[wire.Reward](b.Context(), db, sql).Into(func(r *wire.Reward) []any {
				return []any{&r.Layer, &r.TotalReward, &r.LayerReward, &r.Coinbase, &r.SmesherID}
			}).All()
			require.NoError(b, err)
		}
	})
	b.Run("by hand", func(b *testing.B) {
		for b.Loop() {
			rows, _ := db.Query(b.Context(), sql)
			_, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (wire.Reward, error) {
				var layer, total, share int64
				var coinbase, node []byte
				err := row.Scan(&layer, &total, &share, &coinbase, &node)
				return wire.Reward{
					Layer: wire.LayerID(layer), TotalReward: uint64(total), LayerReward: uint64(share),
					Coinbase: wire.Address(coinbase), SmesherID: wire.NodeID(node),
				}, err
			})
			require.NoError(b, err)
		}
	})
}

func TestQuery_ReadsWideRowsByName(t *testing.T) {
	t.Parallel()
	db := storetest.Open(t, storetest.URL(t), "")
	type row struct{ A, B, C, D, LastOne int }
	columns := func(r *row) store.Columns {
		return store.Columns{"a": &r.A, "b": &r.B, "c": &r.C, "d": &r.D, "last_one": &r.LastOne}
	}
	const fourColumns = "SELECT 4 AS d, 3 AS c, 2 AS b, 1 AS a"
	for name, test := range map[string]struct{ sql, problem string }{
		"in another order":       {sql: fourColumns + ", 5 AS last_one"},
		"with a misnamed column": {sql: fourColumns + ", 5 AS other", problem: "other|LastOne"},
		"with a further column":  {sql: fourColumns + ", 5 AS last_one, 6 AS other", problem: "other"},
		"with a missing column":  {sql: fourColumns, problem: "last_one|got 4 and 5"},
	} {
		t.Run(name, func(t *testing.T) {
			byField := store.Query[row](t.Context(), db, test.sql)
			for _, rows := range []store.Rows[row]{byField, byField.IntoNamed(columns)} {
				got, err := rows.One()
				if test.problem != "" {
					require.Regexp(t, test.problem, err)
					continue
				}
				require.NoError(t, err)
				require.Equal(t, row{1, 2, 3, 4, 5}, got)
			}
		})
	}
}
