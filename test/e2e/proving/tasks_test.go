package proving

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// addTask adds a task to activation's queue, as the worker of an identity does. Nothing on the bus can.
func addTask(t testing.TB, db *store.DB, kind contract.TaskKind, node wire.NodeID, input protobuf.Message) (id int64) {
	t.Helper()
	require.NoError(t, db.QueryRow(t.Context(),
		"INSERT INTO tasks (kind, node_id, key, input) VALUES ($1, $2, $3, $3) RETURNING id",
		kind, node[:], protobuf.MustMarshal(input)).Scan(&id))
	return id
}

// resultOf waits until a task is completed.
func resultOf(t testing.TB, db *store.DB, id int64) (result []byte) {
	t.Helper()
	var failure string
	require.Eventually(t, func() bool {
		return db.QueryRow(t.Context(), "SELECT result, error FROM tasks WHERE id = $1 AND ended_at IS NOT NULL", id).
			Scan(&result, &failure) == nil
	}, time.Minute, 20*time.Millisecond)
	require.Empty(t, failure)
	return result
}
