package db

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// A syncing node stores many epochs between two analyses of its tables.
func TestLoadLast_SkipsOldEpochsWithStaleStatistics(t *testing.T) {
	conn, err := pgx.Connect(t.Context(),
		storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{Part()}}))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	const insert = `INSERT INTO posts (atx, node_id, prev_index, units, publish_epoch, seq, place)
		SELECT sha256(int4send(i)), sha256(int4send(i % 100)), 0, 1, i / 100, i, 0 FROM generate_series`
	_, err = conn.Exec(t.Context(), "SET search_path = activation; SET enable_seqscan = off;"+
		insert+"(0, 199) AS i; ANALYZE posts;"+insert+"(200, 2999) AS i")
	require.NoError(t, err)
	var node []byte
	require.NoError(t, conn.QueryRow(t.Context(), "SELECT node_id FROM posts LIMIT 1").Scan(&node))

	rows, _ := conn.Query(t.Context(), "EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF)\n"+statement("load_last"),
		[][]byte{node}, []int64{30})
	plan, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err)
	require.Regexp(t, `on posts \(actual rows=2\b`, strings.Join(plan, "\n"))
}
