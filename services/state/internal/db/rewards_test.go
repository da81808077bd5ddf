package db_test

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	service "github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// rewardsPerLayer is mainnet's number.
const rewardsPerLayer = 1340

// pool receives every second reward; the others go to 20 accounts.
var pool = wire.Address{23: 20}

// pay applies layers, each with rewards of new identities, and then lists them, limit at a time.
func pay(t *testing.T, d *store.DB, from, to, limit int) {
	for layer := from; layer <= to; layer++ {
		_, err := d.Exec(t.Context(), `
			WITH marked AS (INSERT INTO layers (layer, applied_block) VALUES ($1::int, decode(repeat('00', 20), 'hex')))
			INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward)
			SELECT sha256(int4send($1) || int4send(i)), $1, set_byte($3, 23, least(i % 40, 20)), 2, 1
			FROM generate_series(1, $2) AS i`, layer, rewardsPerLayer, pool[:])
		require.NoError(t, err)
	}
	for more := true; more; {
		var err error
		more, err = db.UpdateLists(t.Context(), d, limit)
		require.NoError(t, err)
	}
}

// rowsRead returns how many rows and index entries of a table read has scanned.
func rowsRead(t *testing.T, d *store.DB, table string, read func(pgx.Tx)) int {
	var before, after int
	const sql = `SELECT sum(pg_stat_get_xact_tuples_returned(oid))::bigint FROM pg_class
		WHERE oid = $1::regclass OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = $1::regclass)`
	require.NoError(t, store.InTx(t.Context(), d, func(tx pgx.Tx) error {
		require.NoError(t, tx.QueryRow(t.Context(), sql, table).Scan(&before))
		read(tx)
		return tx.QueryRow(t.Context(), sql, table).Scan(&after)
	}))
	return after - before
}

func TestRewards_CountsAndPagesDoNotReadHistory(t *testing.T) {
	t.Parallel()
	const layers, most = 40, 15_000 // of 53,600 rows
	url := storetest.URL(t, service.Schema())
	d := storetest.Open(t, url, "state")
	pay(t, d, 1, layers-2, db.ListedLoaded)
	require.NoError(t, store.InTx(t.Context(), d, func(tx pgx.Tx) error { return db.RevertTx(t.Context(), tx, 35) }))
	pay(t, d, 36, layers, 1)
	_, err := storetest.Open(t, url, "").Exec(t.Context(), "ANALYZE")
	require.NoError(t, err)
	for _, coinbase := range [][]byte{nil, pool[:]} {
		f := state.RewardFilter{Layers: state.Range{From: 3, To: layers - 1}, Coinbase: coinbase}
		for _, descending := range []bool{false, true} {
			all, err := state.ListRewards(t.Context(), d, f, state.Page{Limit: 1e6, Descending: descending})
			require.NoError(t, err)
			for offset := 1; offset < len(all)+5000; offset += 4999 {
				p := state.Page{Limit: 50, Offset: int64(offset), Descending: descending}
				require.Less(t, rowsRead(t, d, "rewards", func(tx pgx.Tx) {
					page, err := state.ListRewards(t.Context(), tx, f, p)
					require.NoError(t, err)
					require.Equal(t, cut(all, p), append([]wire.Reward{}, page...))
				}), most, "%+v", p)
			}
		}
	}
	require.Less(t, rowsRead(t, d, "rewards", func(tx pgx.Tx) {
		n, err := state.CountRewards(t.Context(), tx, pool[:], state.Latest)
		require.NoError(t, err)
		require.EqualValues(t, layers*(33*20+1), n)
	}), 100)
	var size int
	require.NoError(t, d.QueryRow(t.Context(), "SELECT pg_total_relation_size('rewards')").Scan(&size))
	t.Logf("%d bytes a reward", size/((layers+3)*rewardsPerLayer))
	require.Less(t, size/((layers+3)*rewardsPerLayer), 170, "bytes a reward")
}

func TestAllPending_DoesNotReadExecutedTransactions(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, service.Schema())
	d := storetest.Open(t, url, "state")
	_, err := d.Exec(t.Context(), `
		INSERT INTO transactions (id, raw, received, header, principal, nonce)
		SELECT sha256(int4send(i)), '', 0, '', substr(sha256(''), 1, 24), i FROM generate_series(1, 5000) AS i;
		INSERT INTO results SELECT id, 1, '', '', '', '{}' FROM transactions;
		INSERT INTO layers (layer, applied_block) VALUES (1, decode(repeat('00', 20), 'hex'))`)
	require.NoError(t, err)
	require.NoError(t, store.InTx(t.Context(), d, func(tx pgx.Tx) error {
		rows := []db.Transaction{{Raw: []byte{1}, Header: new(wire.TxHeader)}}
		_, err := db.StoreTransactionsTx(t.Context(), tx, rows)
		return err
	}))
	_, err = db.UpdateLists(t.Context(), d, db.ListedLive)
	require.NoError(t, err)
	_, err = storetest.Open(t, url, "").Exec(t.Context(), "ANALYZE")
	require.NoError(t, err)
	require.Less(t, rowsRead(t, d, "transactions", func(tx pgx.Tx) {
		pending, err := db.AllPending(t.Context(), tx)
		require.NoError(t, err)
		require.Len(t, pending, 1)
	}), 10)
}
