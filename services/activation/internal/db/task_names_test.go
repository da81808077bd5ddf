package db

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

const tasksInEachState = `
	SET search_path = activation;
	INSERT INTO tasks (node_id, key, input, kind, state, error, worker, heartbeat, result, ended_at) VALUES
		(sha256(''), '', '', 'PostInit', 'waiting', 'cancelled', NULL, NULL, NULL, NULL),
		(sha256(''), '', '', 'PostProve', 'running', '', 'worker', now(), NULL, NULL),
		(sha256(''), '', '', 'K2Pow', 'completed', '', NULL, NULL, 'result', now()),
		(sha256(''), '', '', 'PostDelete', 'cancelled', '', NULL, NULL, NULL, now()),
		(sha256(''), '', '', 'PostCheck', 'failed', 'altered', NULL, NULL, NULL, now()),
		(sha256(''), '', '', 'PostRepair', 'failed', '', NULL, NULL, NULL, now()),
		(sha256(''), '', '', 'PostRehearse', 'waiting', '', NULL, NULL, NULL, NULL)`

func requireNamedTasks(t *testing.T, conn *pgx.Conn) {
	type row struct {
		Kind  contract.TaskKind
		State contract.TaskState
		Error string
	}
	rows, err := store.Query[row](t.Context(), conn,
		"SELECT kind, state, error FROM tasks WHERE state = ANY (enum_range(NULL::task_state)) ORDER BY id").All()
	require.NoError(t, err)
	require.Equal(t, []row{
		{contract.PostInit, contract.TaskStateWaiting, "cancelled"},
		{contract.PostProve, contract.TaskStateRunning, ""},
		{contract.K2Pow, contract.TaskStateCompleted, ""},
		{contract.PostDelete, contract.TaskStateCancelled, ""},
		{contract.PostCheck, contract.TaskStateFailed, "altered"},
		{contract.PostRepair, contract.TaskStateFailed, ""},
		{contract.PostRehearse, contract.TaskStateWaiting, ""},
	}, rows)
}

// A restore from a checkpoint archives the schema, keeps the tasks, and drops the archive.
func TestTaskNames_SurviveARestore(t *testing.T) {
	schema := store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), Part()}}
	conn, err := store.Connect(t.Context(), storetest.URL(t, schema))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	require.NoError(t, store.Exec(t.Context(), conn, tasksInEachState))

	require.NoError(t, pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
		return schema.ArchiveTx(t.Context(), tx, "aside", func(table string) bool { return table == "tasks" })
	}))
	require.NoError(t, store.Exec(t.Context(), conn, "DROP SCHEMA aside CASCADE"))
	requireNamedTasks(t, conn)
}
