package db

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// numberedTasks are rows as release 0.2.0 writes them.
const numberedTasks = `
	INSERT INTO tasks (node_id, key, input, kind, state, error, worker, heartbeat, result, ended_at)
	SELECT sha256(''), '', '', * FROM (VALUES
		(1, 1, 'cancelled', NULL, NULL, NULL, NULL),
		(2, 2, '', 'worker', now(), NULL, NULL),
		(3, 3, '', NULL, NULL, 'result'::bytea, now()),
		(5, 4, 'cancelled', NULL, NULL, NULL, now()),
		(6, 4, 'altered', NULL, NULL, NULL, now()),
		(7, 4, '', NULL, NULL, NULL, now()),
		(8, 1, '', NULL, NULL, NULL, NULL)) AS old;
	INSERT INTO post_data (node_id, trouble, reported) VALUES (sha256(''), 'gone', 'damaged')`

// upgradeWith returns a database of release 0.2.0 into which rows were inserted before it got the present schema.
func upgradeWith(t *testing.T, rows string) (*pgx.Conn, store.Schema) {
	names, err := fs.Glob(Part().Files, "000[1-6]_*")
	require.NoError(t, err)
	released := make(fstest.MapFS)
	for _, name := range names {
		text, err := fs.ReadFile(Part().Files, name)
		require.NoError(t, err)
		released[name] = &fstest.MapFile{Data: text}
	}
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{{Name: Part().Name, Files: released}}})
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close(t.Context()) })
	require.NoError(t, store.Exec(t.Context(), conn, "SET search_path = activation;"+rows))

	schema := store.Schema{Name: "activation", Parts: []store.Part{Part()}}
	require.NoError(t, store.Migrate(t.Context(), url, schema))
	return conn, schema
}

func requireNamedTasks(t *testing.T, conn *pgx.Conn) {
	type row struct {
		Kind  contract.TaskKind
		State contract.TaskState
		Error string
	}
	rows, err := store.Query[row](t.Context(), conn,
		"SELECT kind, state, error FROM tasks WHERE kind = ANY (enum_range(NULL::task_kind)) ORDER BY id").All()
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

func TestTaskNames_MigrationKeepsEveryRow(t *testing.T) {
	conn, _ := upgradeWith(t, numberedTasks)
	requireNamedTasks(t, conn)
	reasons, err := store.Query[[]string](t.Context(), conn,
		"SELECT ARRAY[unavailable_reason, reported_reason] FROM post_data").One()
	require.NoError(t, err)
	require.Equal(t, []string{"gone", "damaged"}, reasons)
}

// A restore from a checkpoint archives the schema, keeps the tasks, and drops the archive.
func TestTaskNames_SurviveARestore(t *testing.T) {
	conn, schema := upgradeWith(t, numberedTasks)
	require.NoError(t, pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
		return schema.ArchiveTx(t.Context(), tx, "aside", func(table string) bool { return table == "tasks" })
	}))
	require.NoError(t, store.Exec(t.Context(), conn, "DROP SCHEMA aside CASCADE"))
	requireNamedTasks(t, conn)
}
