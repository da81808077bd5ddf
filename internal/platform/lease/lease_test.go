package lease_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var schema = store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), {
	Name: "activation",
	Files: fstest.MapFS{"0001_guard.up.sql": {Data: []byte(
		"CREATE TABLE guard (slot bigint PRIMARY KEY, term bigint NOT NULL)")}},
}}}

// newDatabase returns a database and the clock that moves its time.
func newDatabase(t *testing.T) (*store.DB, *clocktest.Manual) {
	url := storetest.URL(t, schema)
	clock := storetest.Clock(t, url)
	return storetest.Open(t, url, schema.Name), clock
}

// clocks are the two clocks of a machine, which tests move independently of each other and of the database. They have
// no timers.
type clocks struct {
	lease.Clock
	mu   sync.Mutex
	boot time.Duration
	wall time.Time
}

func newClocks() *clocks { return &clocks{wall: time.Unix(1_700_000_000, 0)} }

func (c *clocks) Read() (time.Duration, time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.boot, c.wall
}

func (c *clocks) move(boot, wall time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.boot += boot
	c.wall = c.wall.Add(wall)
}

const ttl = 10 * time.Second

func holder(t *testing.T, db *store.DB, name string, c lease.Clock) (*lease.Holder, *[]lease.Change) {
	t.Helper()
	changes := new([]lease.Change)
	h, err := lease.New(db, lease.Config{
		Margin:  2 * time.Second,
		Changed: func(c lease.Change) { *changes = append(*changes, c) },
		Process: lease.Process{Replica: name, LeaseTTL: ttl, LeaseClock: c},
	}, nil)
	require.NoError(t, err)
	return h, changes
}

func term(t *testing.T, h *lease.Holder, name string) lease.Term {
	t.Helper()
	n, ok := h.Term(name)
	require.Equal(t, n != 0, ok)
	return n
}

// trusted returns the terms of those leases that a holder trusts.
func trusted(h *lease.Holder, names ...string) map[string]lease.Term {
	terms := make(map[string]lease.Term)
	for _, name := range names {
		if term, ok := h.Term(name); ok {
			terms[name] = term
		}
	}
	return terms
}

func identities(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("identity/", i))
	}
	return names
}

// awaitBlocked returns when a number of sessions wait for locks.
func awaitBlocked(t *testing.T, db *store.DB, sessions int) {
	t.Helper()
	require.Eventually(t, func() bool {
		blocked, err := store.Query[int](t.Context(), db, `SELECT count(*) FROM pg_locks
			JOIN pg_stat_activity a USING (pid) WHERE NOT granted AND a.datname = current_database()`).One()
		return err == nil && blocked == sessions
	}, 10*time.Second, time.Millisecond)
}

func TestHolder_AcquireAndResign(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a, _ := holder(t, db, "a", clock)
	b, _ := holder(t, db, "b", clock)
	a.Request("x")
	b.Request("x", "y")
	require.NoError(t, a.Renew(t.Context()))
	require.NoError(t, b.Renew(t.Context()))
	require.EqualValues(t, 1, term(t, a, "x"))
	require.Zero(t, term(t, b, "x"))
	require.EqualValues(t, 1, term(t, b, "y"))
	require.Zero(t, a.Missing())
	require.Equal(t, 1, b.Missing())
	require.NoError(t, a.Renew(t.Context()))
	require.EqualValues(t, 1, term(t, a, "x"), "a renewal does not change the term")

	require.NoError(t, a.Resign(t.Context()))
	require.Zero(t, term(t, a, "x"))
	require.NoError(t, b.Renew(t.Context()))
	require.EqualValues(t, 2, term(t, b, "x"))
	require.Equal(t, map[string]lease.Term{"x": 2, "y": 1}, trusted(b, "x", "y"))
}

func TestHolder_TrustWindow(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	c := newClocks()
	a, _ := holder(t, db, "a", c)
	a.Request("x")
	require.NoError(t, a.Renew(t.Context()))
	c.move(8*time.Second-1, 8*time.Second-1)
	require.EqualValues(t, 1, term(t, a, "x"))
	c.move(1, 1)
	require.Zero(t, term(t, a, "x"), "TTL - Margin has passed")
	require.NoError(t, a.Renew(t.Context()))
	require.EqualValues(t, 1, term(t, a, "x"), "no other process acquired it")
}

func TestHolder_ClockJumps(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for name, c := range map[string]struct {
		boot, wall time.Duration
		trusted    bool
	}{
		"wall ahead":                 {0, time.Hour, false},
		"wall back":                  {time.Second, -time.Hour, true},
		"wall back, window over":     {9 * time.Second, -time.Hour, false},
		"machine was suspended":      {time.Hour, time.Hour, false},
		"virtual machine was frozen": {0, 9 * time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := storetest.DB(t, schema)
			clock := newClocks()
			a, _ := holder(t, db, "a", clock)
			a.Request("x")
			require.NoError(t, a.Renew(t.Context()))
			clock.move(c.boot, c.wall)
			require.Equal(t, c.trusted, term(t, a, "x") != 0)
			require.NoError(t, a.Renew(t.Context()))
			require.EqualValues(t, 1, term(t, a, "x"), "a renewal restores trust")
		})
	}
}

func TestHolder_ReportsLostLease(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a, changes := holder(t, db, "a", newClocks()) // they stand still, so only the database can end its trust
	b, _ := holder(t, db, "b", clock)
	a.Request("x")
	b.Request("x")
	require.NoError(t, a.Renew(t.Context()))
	clock.Advance(ttl)
	require.NoError(t, b.Renew(t.Context()))
	require.EqualValues(t, 2, term(t, b, "x"))
	require.NoError(t, a.Renew(t.Context()))
	require.Zero(t, term(t, a, "x"))
	require.NoError(t, b.Resign(t.Context(), "x"))
	require.NoError(t, a.Renew(t.Context()))
	require.Equal(t, []lease.Change{{"x", 1, lease.Acquired}, {"x", 1, lease.Lost}, {"x", 3, lease.Acquired}}, *changes)
}

func TestHolder_RestartWaitsForExpiry(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	before, _ := holder(t, db, "same-name", clock)
	after, _ := holder(t, db, "same-name", clock)
	before.Request("x")
	after.Request("x")
	require.NoError(t, before.Renew(t.Context()))
	require.NoError(t, after.Renew(t.Context()))
	require.Zero(t, term(t, after, "x"), "the old process may still run")
	clock.Advance(ttl - time.Microsecond)
	require.NoError(t, after.Renew(t.Context()))
	require.Zero(t, term(t, after, "x"))
	require.Zero(t, term(t, before, "x"), "the trust ends before the lease")
	clock.Advance(time.Microsecond)
	require.NoError(t, after.Renew(t.Context()))
	require.EqualValues(t, 2, term(t, after, "x"))
}

func TestHolder_ConcurrentHoldersAreExclusive(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	names := identities(200)
	holders := make([]*lease.Holder, 4)
	errs := make([]error, len(holders))
	var wg sync.WaitGroup
	for i := range holders {
		holders[i], _ = holder(t, db, fmt.Sprint(i), clock)
		holders[i].Request(names...)
		wg.Go(func() { errs[i] = errors.Join(holders[i].Renew(t.Context()), holders[i].Renew(t.Context())) })
	}
	wg.Wait()
	require.NoError(t, errors.Join(errs...))
	owners := map[string]int{}
	for _, h := range holders {
		for name := range trusted(h, names...) {
			owners[name]++
		}
	}
	require.Len(t, owners, len(names))
	for name, n := range owners {
		require.Equal(t, 1, n, name)
	}
}

const guarded = `
	WITH held AS (SELECT name FROM lease WHERE name = $1 AND term = $2 FOR SHARE)
	INSERT INTO guard (slot, term) SELECT $3, $2 FROM held`

func TestTerm_FencesWrites(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a, _ := holder(t, db, "a", clock)
	b, _ := holder(t, db, "b", clock)
	a.Request("x")
	b.Request("x")
	require.NoError(t, a.Renew(t.Context()))
	old := term(t, a, "x")
	tag, err := db.Exec(t.Context(), guarded, "x", old, 1)
	require.NoError(t, err)
	require.EqualValues(t, 1, tag.RowsAffected())
	clock.Advance(ttl)
	require.NoError(t, b.Renew(t.Context()))
	tag, err = db.Exec(t.Context(), guarded, "x", old, 2)
	require.NoError(t, err)
	require.Zero(t, tag.RowsAffected())
}

// A guarded write commits before the next term begins.
func TestTerm_AcquisitionWaitsForGuardedWrites(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	a, _ := holder(t, db, "a", clock)
	b, _ := holder(t, db, "b", clock)
	a.Request("x")
	b.Request("x")
	require.NoError(t, a.Renew(t.Context()))
	old := term(t, a, "x")
	clock.Advance(ttl)
	won := make(chan error, 1)
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(t.Context(), guarded, "x", old, 1); err != nil {
			return err
		}
		go func() { won <- b.Renew(context.Background()) }()
		awaitBlocked(t, db, 1)
		require.Zero(t, term(t, b, "x"))
		return nil
	}))
	require.NoError(t, <-won)
	require.EqualValues(t, 2, term(t, b, "x"))
}

func TestTable_Constraints(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	a, _ := holder(t, db, "a", newClocks())
	a.Request("x")
	require.NoError(t, a.Renew(t.Context()))
	for sql, want := range map[string]string{
		"DELETE FROM lease":              "never deleted",
		"UPDATE lease SET term = 0":      "only grows",
		"UPDATE lease SET holder = 'me'": "new term",
		"UPDATE lease SET name = 'y'":    "only grows",
	} {
		_, err := db.Exec(t.Context(), sql)
		require.ErrorContains(t, err, want, sql)
	}
}

func TestHolder_PostgresUnavailable(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	settings := map[string]string{"fsync": "off", "shared_buffers": "16MB"}
	server := storetest.Server(t, dir, settings)
	url := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), url, schema))
	db := storetest.Open(t, url, "activation")
	c := newClocks()
	a, changes := holder(t, db, "a", c)
	a.Request("x")
	require.NoError(t, a.Renew(t.Context()))

	server.Stop(t.Context())
	require.Error(t, a.Renew(t.Context()))
	require.EqualValues(t, 1, term(t, a, "x"), "still within the window")
	c.move(8*time.Second, 8*time.Second)
	require.Zero(t, term(t, a, "x"))
	require.Error(t, a.Renew(t.Context()))
	require.Zero(t, term(t, a, "x"))

	storetest.Server(t, dir, settings)
	require.Eventually(t, func() bool { return a.Renew(t.Context()) == nil }, 20*time.Second, 10*time.Millisecond)
	require.EqualValues(t, 1, term(t, a, "x"))
	require.Len(t, *changes, 1)
}

func TestHolder_RunRenews(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	acquired := make(chan lease.Change, 1)
	h, err := lease.New(db, lease.Config{
		Changed: func(c lease.Change) { acquired <- c },
		Process: lease.Process{Replica: "a", LeaseClock: clock},
	}, nil)
	require.NoError(t, err)
	h.Request("x")
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- h.Run(ctx) }()
	require.Equal(t, lease.Change{Name: "x", Term: 1, Event: lease.Acquired}, <-acquired)
	var first, now time.Time
	require.NoError(t, db.QueryRow(t.Context(), "SELECT expires_at FROM lease_holders").Scan(&first))
	clock.Elapse(2 * lease.DefaultTTL)
	require.NoError(t, db.QueryRow(t.Context(), "SELECT expires_at FROM lease_holders").Scan(&now))
	require.Equal(t, 2*lease.DefaultTTL, now.Sub(first))
	require.EqualValues(t, 1, term(t, h, "x"))
	cancel()
	require.NoError(t, <-ended)
}

func TestNew_InvalidConfig(t *testing.T) {
	_, err := lease.New(nil, lease.Config{
		Margin:  time.Second,
		Process: lease.Process{Replica: "a", LeaseTTL: time.Second},
	}, nil)
	require.ErrorContains(t, err, "TTL must exceed")
}

func TestHolder_RenewsOnlyWhileItCanWork(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	var unable error
	h, err := lease.New(db,
		lease.Config{
			Able:    func() error { return unable },
			Process: lease.Process{Replica: "a", LeaseTTL: ttl, LeaseClock: clock},
		}, nil)
	require.NoError(t, err)
	h.Request("x")
	require.NoError(t, h.Renew(t.Context()))
	unable = errors.New("no NATS")
	clock.Advance(ttl)
	h.Request("y")
	require.ErrorIs(t, h.Renew(t.Context()), unable)
	require.Zero(t, h.Held())
	unable = nil
	require.NoError(t, h.Renew(t.Context()))
	require.Equal(t, map[string]lease.Term{"x": 1, "y": 1}, trusted(h, "x", "y"), "the term continues")
}

func TestHolder_ImpairedYieldsOnlyToOneThatIsNot(t *testing.T) {
	t.Parallel()
	db, impaired := storetest.DB(t, schema), map[string]bool{"a": true, "b": true}
	var changes []string
	var holders []*lease.Holder
	for _, name := range []string{"a", "b"} {
		h, err := lease.New(db, lease.Config{
			Impaired: func() bool { return impaired[name] },
			Changed:  func(c lease.Change) { changes = append(changes, name+" "+string(c.Event)) },
			Process:  lease.Process{Replica: name, LeaseTTL: time.Hour},
		}, nil)
		require.NoError(t, err)
		h.Request("x")
		holders = append(holders, h)
	}
	renew := func() []string {
		changes = nil
		for i := range 4 {
			require.NoError(t, holders[i%2].Renew(t.Context()))
		}
		return changes
	}
	require.Equal(t, []string{"a acquired"}, renew())
	require.Zero(t, holders[0].Held(), "it may be taken at any moment")
	impaired["b"] = false
	require.Equal(t, []string{"b acquired", "a lost"}, renew())
	impaired["a"] = false
	require.Empty(t, renew())
}
