package lease_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// requesting returns a holder after its first attempt to acquire some leases.
func requesting(t *testing.T, db *store.DB, replica string, clock lease.Clock, names ...string) *lease.Holder {
	t.Helper()
	h, _ := holder(t, db, replica, clock)
	h.Request(names...)
	require.NoError(t, h.Renew(t.Context()))
	return h
}

// renewBehind starts the renewals of holders one after the other, while a statement's locks block them all.
func renewBehind(t *testing.T, db *store.DB, lock string, holders ...*lease.Holder) {
	t.Helper()
	results := make(chan error, len(holders))
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		require.NoError(t, store.Exec(t.Context(), tx, lock))
		for i, h := range holders {
			go func() { results <- h.Renew(t.Context()) }()
			awaitBlocked(t, db, i+1)
		}
		return nil
	}))
	for range holders {
		require.NoError(t, <-results)
	}
}

func cancelled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func TestHeartbeat_TouchesNoLease(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a := requesting(t, db, "a", clock, "x", "y")
	standby := requesting(t, db, "b", clock, "x", "y")
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		require.NoError(t, store.Exec(t.Context(), tx, "LOCK lease IN EXCLUSIVE MODE")) // it permits only reads
		require.NoError(t, a.Renew(t.Context()))
		require.NoError(t, standby.Renew(t.Context()))

		require.NoError(t, store.Exec(t.Context(), tx, "LOCK lease IN ACCESS EXCLUSIVE MODE"))
		clock.Advance(ttl)
		return a.Renew(t.Context())
	}))
	require.Equal(t, 2, a.Held())
}

func TestHeartbeat_RacesWithAnAcquisition(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a := requesting(t, db, "a", clock, "x", "y")
	b := requesting(t, db, "b", clock, "x")
	t.Run("the heartbeat commits while the acquisition waits", func(t *testing.T) {
		clock.Advance(ttl)
		renewBehind(t, db, "SELECT FROM lease_holders WHERE holder LIKE 'a/%' FOR SHARE", a, b)
		require.Equal(t, map[string]lease.Term{"x": 1, "y": 1}, trusted(a, "x", "y"))
		require.Zero(t, b.Held())
	})
	t.Run("the acquisition commits while the heartbeat waits", func(t *testing.T) {
		clock.Advance(ttl)
		renewBehind(t, db, "SELECT FROM lease FOR SHARE", b, a)
		require.Equal(t, map[string]lease.Term{"y": 1}, trusted(a, "x", "y"))
		require.EqualValues(t, 2, term(t, b, "x"))
	})
	t.Run("of two successors only the first acquires", func(t *testing.T) {
		c := requesting(t, db, "c", clock, "x")
		clock.Advance(ttl)
		renewBehind(t, db, "SELECT FROM lease FOR SHARE", c, a)
		require.EqualValues(t, 3, term(t, c, "x"))
		require.Zero(t, term(t, a, "x"))
	})
}

func TestHeartbeat_RestoresNoTrustWhileLeasesAreUnreadable(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, schema)
	clock := storetest.Clock(t, url)
	db := storetest.Open(t, url, schema.Name)
	a := requesting(t, db, "a", clock, "x")
	require.NoError(t, a.Renew(t.Context()))
	clock.Advance(ttl)
	requesting(t, db, "b", clock, "x")
	storetest.Missing("activation.lease").During(t, storetest.Open(t, url, ""), func() {
		for range 2 {
			require.Error(t, a.Renew(t.Context()))
			require.Zero(t, a.Held())
		}
	})
}

func TestHeartbeat_NoticesThatAnAcquisitionWasUndone(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, schema)
	clock := storetest.Clock(t, url)
	db := storetest.Open(t, url, schema.Name)
	admin := storetest.Open(t, url, "")
	a := requesting(t, db, "a", clock, "x")
	require.NoError(t, a.Renew(t.Context()))
	require.NoError(t, store.Exec(t.Context(), admin, "CREATE TABLE public.backup AS TABLE activation.lease_holders"))
	for renewals, name := range []string{"undone at once", "undone after a heartbeat"} {
		a.Request(name)
		for range renewals + 1 {
			require.NoError(t, a.Renew(t.Context()))
		}
		require.NoError(t, store.Exec(t.Context(), admin, `SET LOCAL session_replication_role = replica;
			DELETE FROM activation.lease WHERE name = '`+name+`';
			UPDATE activation.lease_holders AS h SET revision = b.revision FROM public.backup AS b
			WHERE b.holder = h.holder`))
		require.Equal(t, 1, requesting(t, db, "b", clock, name).Held(), name)
		require.NoError(t, a.Renew(t.Context()))
		require.Zero(t, term(t, a, name), name)
	}
}

func TestHeartbeat_KeepsNoStrayAlive(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	start := func(names ...string) *lease.Holder {
		h, err := lease.New(db, lease.Config{Process: lease.Process{ExclusiveID: "sole", LeaseClock: clock}}, nil)
		require.NoError(t, err)
		h.Request(names...)
		require.NoError(t, h.Renew(t.Context()))
		require.NoError(t, h.Renew(t.Context()))
		return h
	}
	start("kept", "of an earlier process")
	a := start("kept", "not released")
	require.Error(t, a.Resign(cancelled(), "not released"))
	require.NoError(t, a.Renew(t.Context()))
	require.Equal(t, 2, requesting(t, db, "b", clock, "of an earlier process", "not released").Held())

	require.NoError(t, a.Renew(t.Context()))
	require.NoError(t, store.Exec(t.Context(), db, "INSERT INTO lease VALUES ('committed late', 1, 'activation/sole')"))
	require.NoError(t, a.Renew(t.Context()))
	require.Equal(t, 1, requesting(t, db, "b", clock, "committed late").Held())
	require.EqualValues(t, 2, term(t, a, "kept"))
}

func TestHeartbeat_GoesOnDuringALongAcquisition(t *testing.T) {
	t.Parallel()
	const count = 2001
	clock := newClocks()
	var h *lease.Holder
	h, err := lease.New(storetest.DB(t, schema), lease.Config{
		Process: lease.Process{LeaseClock: clock},
		Changed: func(lease.Change) {
			clock.move(lease.DefaultTTL/count, 0)
			require.Positive(t, h.Held())
		},
	}, nil)
	require.NoError(t, err)
	h.Request(identities(count)...)
	require.NoError(t, h.Renew(t.Context()))
	require.Equal(t, count, h.Held())
}

func TestHeartbeat_OfAnEndedProcessIsForgotten(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	requesting(t, db, "leader", clock, "x")
	requesting(t, db, "standby", clock, "x")
	clock.Advance(25 * time.Hour)
	requesting(t, db, "new", clock, "y")
	left, err := store.Query[string](t.Context(), db, "SELECT split_part(holder, '/', 1) FROM lease_holders").All()
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"leader", "new"}, left)
}

func TestHeartbeat_GoesOnWithoutLeasesOnceTheyAreReleased(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	h := requesting(t, db, "a", clock, "x")
	isAlive := func() bool {
		alive, err := store.Query[bool](t.Context(), db, "SELECT expires_at > clock.now() FROM lease_holders").One()
		require.NoError(t, err)
		return alive
	}
	require.Error(t, h.Resign(cancelled()))
	clock.Advance(ttl)
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		require.NoError(t, store.Exec(t.Context(), tx, "SELECT FROM lease FOR SHARE"))
		blocked, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		require.Error(t, h.Renew(blocked))
		return nil
	}))
	require.False(t, isAlive(), "a lease that cannot be released must expire")
	require.NoError(t, h.Renew(t.Context()))
	require.True(t, isAlive())
}
