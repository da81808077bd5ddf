package tasks

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// When a cycle gap begins, the statistics say that no task runs. The planner then compared each running task with each
// of 8,000 heartbeats, which took so long that the worker counted as lost.
func TestHeartbeat_FindsTasksByIDWithOldStatistics(t *testing.T) {
	const proofs = 1000
	db := storetest.Open(t, storetest.URL(t, schema), "") // only the owner may analyze
	conn, err := db.Acquire(t.Context())
	require.NoError(t, err)
	defer conn.Release()
	for _, sql := range []string{
		"SET search_path = activation",
		"ALTER TABLE tasks SET (autovacuum_enabled = false)",
		`INSERT INTO tasks (kind, node_id, key, input)
			SELECT 'PostProve', sha256(int4send(n)), '', '' FROM generate_series(1, 10000) AS n`,
		"ANALYZE tasks",
		"UPDATE tasks SET state = 'running', worker = 'prover', heartbeat = clock.now() WHERE id <= 1000",
	} {
		require.NoError(t, store.Exec(t.Context(), conn, sql))
	}
	var ids, advanced []int64
	for id := range int64(proofs) {
		ids = append(ids, id+1)
		advanced = append(advanced, 1)
	}
	plan, err := store.Query[string](t.Context(), conn, "EXPLAIN ANALYZE "+statement("heartbeat"), pgx.StrictNamedArgs{
		"worker": "prover", "ids": ids, "attempts": make([]int32, proofs), "done": advanced, "total": advanced,
	}).All()
	require.NoError(t, err)
	for _, line := range plan {
		require.NotContains(t, line, "Rows Removed by Join Filter", plan)
		require.NotContains(t, line, "tasks_running", plan)
	}
}
