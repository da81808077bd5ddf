package smeshing

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/wire"
)

// An operator stops smeshing while leases are being read: no worker may start after that.
func TestSmesher_StartsNoWorkerAfterStop(t *testing.T) {
	s := &Smesher{workers: make(map[wire.NodeID]*workerHandle)}
	s.deps.Log = slog.New(slog.DiscardHandler)
	s.deps.Held = func() map[wire.NodeID]lease.Term {
		require.Empty(t, s.Stop())
		return map[wire.NodeID]lease.Term{{1}: 1}
	}
	s.running.Store(true)
	s.reconcile(t.Context(), s.deps.Held())
	require.Empty(t, s.workers)
}

// An operator's setting for the supervised identity does not affect the others.
func TestSmesher_SupervisesLocalKeyOnly(t *testing.T) {
	local, other := wire.NodeID{1}, wire.NodeID{2}
	s := new(Smesher)
	s.deps.Name = func(id wire.NodeID) string {
		return map[wire.NodeID]string{local: keyfile.LocalName, other: "a.key"}[id]
	}
	s.running.Store(true)
	s.PauseSupervised()
	require.True(t, s.isPaused(local))
	require.False(t, s.isPaused(other))
	require.False(t, s.Smeshing())
	s.SetSmeshing(true)
	require.False(t, s.isPaused(local))
	require.True(t, s.Smeshing())

	s.SetDataOptions(contract.DataOptions{Dir: "/disk"})
	require.Equal(t, "/disk", s.dataOptionsFor(local).Dir)
	require.Empty(t, s.dataOptionsFor(other))
}

// Workers whose disk hangs must not keep their leases from another replica.
func TestSmesher_WaitsForHungWorkersOnlyUntilTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done, began := make(chan struct{}), time.Now()
		defer time.AfterFunc(time.Hour, func() { close(done) }).Stop()
		hung := func() *workerHandle { return &workerHandle{cancel: func() {}, done: done} }
		s := &Smesher{workers: map[wire.NodeID]*workerHandle{{1}: hung(), {2}: hung()}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		s.StopWorkers(ctx, []wire.NodeID{{1}, {2}})
		require.Equal(t, time.Second, time.Since(began))
	})
}
