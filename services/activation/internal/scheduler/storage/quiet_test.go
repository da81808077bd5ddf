package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// connect has a worker wait for notices until disconnect is called. The channel has all but the first.
func (q *testQueue) connect(t *testing.T, name string) (_ <-chan contract.WorkerNotice, disconnect func()) {
	notices := make(chan contract.WorkerNotice, 16)
	following, ctx := actor.NewGroup(t.Context())
	t.Cleanup(following.Stop)
	following.Spawn(func() { _ = q.Follow(ctx, worker(name), func(n contract.WorkerNotice) { notices <- n }) })
	<-notices
	return notices, following.Stop
}

func (q *testQueue) mayPause(t *testing.T, name string, quiet bool) bool {
	reply, err := q.Report(t.Context(), worker(name), contract.ReportRequest{Quiet: quiet})
	require.NoError(t, err)
	return reply.MayPause
}

// silence returns for how long a worker has not been seen.
func (q *testQueue) silence(t *testing.T, name string) time.Duration {
	const query = "SELECT clock.clock_timestamp() - seen FROM workers WHERE name = $1"
	silent, err := store.Query[time.Duration](t.Context(), q.db, query, worker(name).Process()).One()
	require.NoError(t, err)
	return silent
}

func TestQuietWorker_IsSeenUntilItsConnectionEnds(t *testing.T) {
	q := queue(t, Config{})
	require.False(t, q.mayPause(t, "quiet", true), "its connection may be to another replica")
	_, disconnect := q.connect(t, "quiet")
	q.connect(t, "busy")
	require.True(t, q.mayPause(t, "quiet", true))
	require.False(t, q.mayPause(t, "busy", false))

	q.clock.Advance(time.Minute)
	running(t, q)
	require.Eventually(t, func() bool { return q.silence(t, "quiet") == 0 }, time.Minute, time.Millisecond)
	require.Equal(t, time.Minute, q.silence(t, "busy"))

	disconnect()
	const unnoticed = contract.WorkerPingInterval + contract.WorkerPingTimeout
	require.Eventually(t, func() bool { return q.silence(t, "quiet") == unnoticed }, time.Minute, time.Millisecond)
}

func TestQuietWorker_IsAskedForAReportIfItsRowIsGone(t *testing.T) {
	q := queue(t, Config{})
	notices, _ := q.connect(t, "quiet")
	require.True(t, q.mayPause(t, "quiet", true))
	q.exec(t, "DELETE FROM workers")
	running(t, q)
	require.True(t, (<-notices).DiskRequested)
}
