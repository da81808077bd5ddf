package lease_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// candidate is a process in an election.
type candidate struct {
	*lease.Election
	// terms has each term in which it was the leader, ended the cause of its end.
	terms chan lease.Leadership
	ended chan error
	stop  func() error
}

// renewal is the interval of renewals and acquisitions.
const renewal = ttl / 5

// run starts a candidate.
func run(t *testing.T, db *store.DB, name string, clock lease.Clock) *candidate {
	t.Helper()
	h, _ := holder(t, db, name, clock)
	c := &candidate{
		Election: lease.NewElection(h, "leader"), terms: make(chan lease.Leadership, 8), ended: make(chan error, 8),
	}
	require.ErrorContains(t, c.Ready(), "starting")
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- c.Run(ctx, func(ctx context.Context, l lease.Leadership) error {
			c.terms <- l
			<-ctx.Done()
			c.ended <- context.Cause(ctx)
			return nil
		})
	}()
	c.stop = func() error { cancel(); return <-ended }
	t.Cleanup(cancel)
	return c
}

func fenced(t *testing.T, db *store.DB, l lease.Leadership) error {
	return store.InTx(t.Context(), db, func(tx pgx.Tx) error { return l.Fence(t.Context(), tx) })
}

func TestElection(t *testing.T) {
	db, clock := newDatabase(t)
	a := run(t, db, "a", clock)
	first := <-a.terms
	require.ErrorContains(t, a.Ready(), "recovering")
	first.Serving()
	require.NoError(t, a.Ready())
	b := run(t, db, "b", clock)
	require.Eventually(t, func() bool { return b.Ready() == nil }, 10*time.Second, time.Millisecond,
		"a standby is ready")
	clock.Elapse(2 * ttl)
	require.Empty(t, b.terms)
	require.True(t, first.Trusted())
	require.NoError(t, fenced(t, db, first))

	// Another process acquired the lease: the leader becomes a standby and cannot write.
	_, err := db.Exec(t.Context(), `WITH c AS (INSERT INTO lease_holders VALUES ('c', clock.now() + $1::interval))
		UPDATE lease SET term = term + 1, holder = 'c'`, ttl)
	require.NoError(t, err)
	clock.Elapse(renewal)
	require.ErrorIs(t, <-a.ended, lease.ErrLost)
	require.False(t, first.Trusted())
	require.ErrorIs(t, fenced(t, db, first), lease.ErrLost)

	// That process crashes. One of the two is the next leader, and the other after it stops.
	clock.Elapse(ttl)
	next, last := a, b
	var second lease.Leadership
	select {
	case second = <-a.terms:
	case second = <-b.terms:
		next, last = b, a
	}
	require.Greater(t, second.Term, first.Term)
	require.NoError(t, next.stop())
	require.ErrorIs(t, <-next.ended, context.Canceled)
	require.ErrorContains(t, next.Ready(), "stopped")
	clock.Elapse(renewal)
	require.Greater(t, (<-last.terms).Term, second.Term)
	require.NoError(t, last.stop())
}

func TestElection_FailingLeader(t *testing.T) {
	db, clock := newDatabase(t)
	h, _ := holder(t, db, "a", clock)
	e := lease.NewElection(h, "leader")
	broken, calls := errors.New("broken"), 0
	var retrying error
	ended := make(chan error, 1)
	go func() {
		ended <- e.Run(t.Context(), func(context.Context, lease.Leadership) error {
			calls++
			if calls == 1 {
				return broken
			}
			retrying = e.Ready()
			return lease.Permanent(broken)
		})
	}()
	clock.ElapseUntil(t, time.Second, func() bool { return len(ended) > 0 })
	require.ErrorIs(t, <-ended, broken)
	require.ErrorContains(t, retrying, "recovering")
	require.Equal(t, 2, calls)
}

func TestElection_FailingLeaderYields(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	h, _ := holder(t, db, "a", clock)
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Go(func() error {
		return lease.NewElection(h, "leader").Run(ctx, func(context.Context, lease.Leadership) error {
			return errors.New("disk full")
		})
	})
	require.Eventually(t, func() bool { return h.Held() == 1 }, 10*time.Second, time.Millisecond)
	standby := run(t, db, "b", clock)
	clock.ElapseUntil(t, time.Second, func() bool { return len(standby.terms) > 0 })
	require.NoError(t, standby.stop())
}
