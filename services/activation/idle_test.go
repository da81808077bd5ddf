package activation

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
)

var (
	snapshotDuration   = flag.Duration("snapshot", 0, "for how long TestIdle_BesideASnapshot measures; 0 skips it")
	snapshotIdentities = flag.Int("identities", 100_000, "how many identities the large node of that test has")
)

// manyIdentities is like identities, but syncs no key file.
func manyIdentities(t *testing.T, count int) (dir string) {
	dir = filepath.Join(t.TempDir(), keyfile.Dir)
	files := make([]keyfile.Identity, count)
	for i := range files {
		seed := [32]byte{byte(i), byte(i >> 8), byte(i >> 16), 78}
		files[i] = keyfile.Identity{Name: fmt.Sprint(i, ".key"), Key: signing.NewKey(seed)}
	}
	require.NoError(t, RecordGenerated(t.Context(), dir, files...))
	for _, file := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file.Name), keyfile.Format(file.Key), 0o600))
	}
	return dir
}

func queryInt(t *testing.T, db store.Querier, sql string) int {
	value, err := store.Query[int](t.Context(), db, sql).One()
	require.NoError(t, err)
	return value
}

// rowVersions returns a text for each table that changes when a row is written or locked. The large values of a table
// count as a table of their own.
func rowVersions(t *testing.T, admin *store.DB) map[string]string {
	tables, err := store.Query[string](t.Context(), admin, `SELECT id::regclass::text
		FROM pg_class, unnest(ARRAY[oid, reltoastrelid]) AS id
		WHERE relnamespace = 'activation'::regnamespace AND relkind = 'r' AND id <> 0`).All()
	require.NoError(t, err)
	versions := make(map[string]string)
	for _, table := range tables {
		versions[table], err = store.Query[string](t.Context(), admin,
			"SELECT coalesce(string_agg((ctid, xmin, xmax)::text, ''), '') FROM "+table).One()
		require.NoError(t, err)
	}
	return versions
}

func TestIdle_WritesOnlyOneHeartbeat(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	const count = 200
	d := newDatabase(t)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.use(d)
		s.config.Identities = manyIdentities(t, count)
		s.config.InitKeys = noInitKeys
	})
	d.clock.ElapseUntil(t, renewal, func() bool {
		return queryInt(t, w.db, `SELECT least((SELECT count(*) FROM tasks),
			(SELECT count(*) FROM audit WHERE event = 'lease_acquired'))`) == count
	})
	d.clock.Elapse(renewal)
	admin := storetest.Open(t, d.url, "")
	before := rowVersions(t, admin)
	d.clock.Elapse(4 * lease.DefaultTTL)
	var written []string
	for table, version := range rowVersions(t, admin) {
		hasEvents := table == "activation.outbox" || strings.HasPrefix(table, "events.")
		if version != before[table] && !hasEvents { // the events of the start may still be sent
			written = append(written, table)
		}
	}
	require.ElementsMatch(t, []string{"activation.lease_holders"}, written)
}

// idleNode holds the leases of identities, and has a Postgres of its own. The identities have no workers.
type idleNode struct {
	*world
	admin      *store.DB
	identities int
}

func startIdleNode(t *testing.T, identities int) *idleNode {
	const timeout = 10 * time.Minute
	server := storetest.Server(t, t.TempDir(), nil)
	url := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), url, Schema()))
	dir := manyIdentities(t, identities)
	n := &idleNode{admin: storetest.Open(t, url, ""), identities: identities}
	began := time.Now()
	n.world = start(t, network.Fastnet(), func(s *setup) {
		s.url = url
		s.config.Identities = dir
		s.startTimeout = timeout
	})
	t.Logf("%d identities: started in %s", identities, time.Since(began).Round(time.Millisecond))

	// Autovacuum follows the statistics, and its work for the rows of the start is no cost of idling. Each identity has
	// a lease, a signing record, and a row in the audit for each of the two.
	require.Eventually(t, func() bool {
		return queryInt(t, n.admin, `SELECT sum(n_tup_ins)::bigint FROM pg_stat_user_tables
			WHERE relname IN ('lease', 'signing_records', 'audit')`) >= 4*identities
	}, timeout, time.Second)
	for _, name := range []string{"template1", "postgres", server.Database()} { // initdb leaves such work too
		vacuum(t, server.URL(name))
	}
	return n
}

// vacuum leaves autovacuum nothing to do in a database.
func vacuum(t *testing.T, url string) {
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for _, sql := range []string{"ANALYZE", "SELECT pg_stat_force_next_flush()", "VACUUM"} {
		require.NoError(t, store.Exec(t.Context(), conn, sql))
	}
}

// openSnapshot keeps all dead rows until the test ends, as pg_dump does.
func (n *idleNode) openSnapshot(t *testing.T) store.Querier {
	conn, err := n.admin.Acquire(t.Context())
	require.NoError(t, err)
	t.Cleanup(conn.Release)
	require.NoError(t, store.Exec(t.Context(), conn, `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
		SET LOCAL idle_in_transaction_session_timeout = 0; SELECT 1`))
	return conn
}

func (n *idleNode) walPosition(t *testing.T) int {
	return queryInt(t, n.admin, "SELECT (pg_current_wal_insert_lsn() - '0/0')::bigint")
}

func TestIdle_BesideASnapshot(t *testing.T) {
	if *snapshotDuration == 0 {
		t.Skip("it needs the flag -snapshot; run make e2e SUITE=leases")
	}
	small := startIdleNode(t, 100)
	large := startIdleNode(t, *snapshotIdentities)
	snapshots := map[*idleNode]store.Querier{small: small.openSnapshot(t), large: large.openSnapshot(t)}
	walBefore := map[*idleNode]int{small: small.walPosition(t), large: large.walPosition(t)}
	written := func(n *idleNode) int { return n.walPosition(t) - walBefore[n] }

	began := time.Now()
	var reported time.Duration
	for range actor.Every(t.Context(), 100*time.Millisecond) {
		elapsed := time.Since(began)
		require.NoError(t, small.Degraded(), "after %s", elapsed)
		require.NoError(t, large.Degraded(), "after %s", elapsed)
		if elapsed >= min(reported+time.Minute, *snapshotDuration) {
			reported = elapsed
			t.Logf("%s: %d bytes of WAL with %d identities, and %d with %d", elapsed.Round(time.Second),
				written(small), small.identities, written(large), large.identities)
		}
		if elapsed >= *snapshotDuration {
			break
		}
	}
	require.LessOrEqual(t, written(large), 2*written(small))
	for n, snapshot := range snapshots {
		const inFirstTerm = "SELECT count(*) FROM activation.lease WHERE term = 1 AND released_at IS NULL"
		require.Equal(t, n.identities, queryInt(t, n.admin, inFirstTerm))
		require.Len(t, n.keyring.Terms(), n.identities)
		require.Equal(t, n.identities, queryInt(t, snapshot, inFirstTerm), "the snapshot has lasted")
	}
}
