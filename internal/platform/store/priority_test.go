package store_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// When the attempts of 3,826 identities expired together, the renewal of all leases waited behind them.
func TestWithLowPriority_OtherStatementsPassACrowd(t *testing.T) {
	t.Parallel()
	const crowd = 500
	db := openPool(t, store.Config{URL: storetest.URL(t), MaxConns: 1})
	var served atomic.Int64
	var workers actor.Group
	for range crowd {
		workers.Go(func() error {
			defer served.Add(1)
			return store.Exec(store.WithLowPriority(t.Context()), db, "SELECT pg_sleep(0.004)")
		})
	}
	require.Eventually(t, func() bool { return served.Load() >= 20 }, time.Minute, time.Millisecond)
	require.NoError(t, store.Exec(t.Context(), db, "SELECT 1"))
	servedBefore := served.Load()
	require.NoError(t, workers.Wait())
	require.Less(t, servedBefore, int64(crowd*9/10))
}

func TestWithLowPriority_WaitingEndsWithTheContext(t *testing.T) {
	t.Parallel()
	db := openPool(t, store.Config{URL: storetest.URL(t), MaxConns: 1})
	ctx := store.WithLowPriority(t.Context())
	only, err := db.Acquire(ctx)
	require.NoError(t, err)
	brief, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	var waiters actor.Group
	for range 3 { // only one of them is in the queue of the pool
		waiters.Go(func() error { return store.Exec(brief, db, "SELECT 1") })
	}
	require.ErrorIs(t, waiters.Wait(), context.DeadlineExceeded)
	only.Release()
	require.NoError(t, store.Exec(ctx, db, "SELECT 1"))
}
