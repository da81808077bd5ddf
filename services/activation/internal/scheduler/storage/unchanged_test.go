package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// versions returns texts that change when a row of a table is written or locked.
func (q *testQueue) versions(t *testing.T, table string) []string {
	t.Helper()
	all, err := store.Query[string](t.Context(), q.db, "SELECT (ctid, xmin, xmax)::text FROM "+table).All()
	require.NoError(t, err)
	require.NotEmpty(t, all)
	return all
}

func TestIdle_LocksNoIdentity(t *testing.T) {
	q := queue(t, Config{})
	repeat := func(free uint64) {
		_, err := q.Announce(t.Context(), announcement{
			Disk: "disk", Status: contract.DiskStatus{Path: "/disk", Free: free, FreeForData: free},
			Copies: append(copiesOf(data(1)), invalidCopy(2, "damaged")),
		})
		require.NoError(t, err)
		require.NoError(t, q.Reconcile(t.Context(), new(Requests)))
	}
	repeat(1000)
	unsettled, err := read.Unsettled(t.Context(), q.db)
	require.NoError(t, err)
	require.NotEmpty(t, unsettled)
	identities := q.versions(t, "post_data")
	repeat(2000)
	require.Equal(t, identities, q.versions(t, "post_data"))
	free, err := store.Query[string](t.Context(), q.db, "SELECT status->>'free' FROM disks").One()
	require.NoError(t, err)
	require.Equal(t, "2000", free)
}

func TestPostServices_ShareOneHeartbeat(t *testing.T) {
	q := queue(t, Config{})
	connect := func(holder string, n byte) bool {
		accepted, err := q.Connect(t.Context(), &tasks.Connection{Holder: holder, Data: data(n)})
		require.NoError(t, err)
		return accepted
	}
	isConnected := func(n byte) bool {
		_, found, err := q.Info(t.Context(), node(n))
		require.NoError(t, err)
		return found
	}
	renew := func(open ...wire.NodeID) {
		q.clock.Advance(q.WorkerTimeout())
		require.NoError(t, q.ConfirmConnections(t.Context(), "here", open))
		require.NoError(t, store.Exec(t.Context(), q.db, `
			INSERT INTO lease_holders VALUES ('here', clock.now() + $1::interval)
			ON CONFLICT (holder) DO UPDATE SET expires_at = excluded.expires_at`, q.WorkerTimeout()))
	}
	require.True(t, connect("here", 1))
	require.True(t, connect("here", 2))
	renew(node(1), node(2))
	rows := q.versions(t, "post_services")
	renew(node(1), node(2))
	require.Equal(t, rows, q.versions(t, "post_services"))
	require.True(t, isConnected(2))

	renew(node(1))
	require.False(t, isConnected(2), "its connection has ended, although its row is left")
	require.True(t, connect("there", 2))
	require.False(t, connect("there", 1))

	q.clock.Advance(q.WorkerTimeout())
	require.False(t, isConnected(1))
	require.True(t, connect("there", 1))
}
