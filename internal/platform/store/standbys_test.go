package store_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// replicated is a primary with a login that has no privileges.
type replicated struct {
	*testing.T
	server *postgres.Server
	admin  *store.DB
}

func (r replicated) exec(sql string) {
	_, err := r.admin.Exec(r.Context(), sql)
	require.NoError(r, err)
}

// await waits until a condition in SQL is true for a new connection, which has the current settings.
func (r replicated) await(condition string, args ...any) {
	require.Eventually(r, func() (ok bool) {
		r.admin.Reset()
		return r.admin.QueryRow(r.Context(), "SELECT "+condition, args...).Scan(&ok) == nil && ok
	}, time.Minute, 10*time.Millisecond, condition)
}

func (r replicated) set(name, value string) {
	r.exec(fmt.Sprintf("ALTER SYSTEM SET %s = '%s'", name, value))
	r.exec("SELECT pg_reload_conf()")
	r.await("current_setting($1) = $2", name, value)
}

// reported returns the number of standbys in the problem that activation finds; 0 without the problem.
func (r replicated) reported(commit string) int {
	registry := prometheus.NewRegistry()
	url := storetest.Services(r, r.server.URL("postgres")) + "&user=plain&synchronous_commit=" + commit
	db, err := store.Open(r.Context(), store.Config{URL: url, Service: "activation", Registry: registry})
	require.NoError(r, err)
	defer db.Close()
	db.ScrapePatiently()
	require.InDelta(r, 1, value(r.T, registry, "smeshery_activation_database_up"), 0)
	return int(db.Load().AsynchronousStandbys)
}

func TestMetrics_ReportAsynchronousStandbys(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	// The checkpoint of each base backup would remove the WAL that an earlier follower has not received yet.
	server := storetest.Server(t, t.TempDir(), map[string]string{"wal_keep_size": "1GB", "fsync": "off"})
	r := replicated{t, server, storetest.Open(t, server.URL("postgres"), "")}
	r.exec("CREATE ROLE plain LOGIN")

	programs, err := postgres.FindBinDir(t.Context(), 0)
	require.NoError(t, err)
	archiver := exec.CommandContext(t.Context(), filepath.Join(programs, "pg_receivewal"), "--no-sync",
		"--dbname", server.URL("postgres"), "--directory", t.TempDir())
	require.NoError(t, archiver.Start())
	t.Cleanup(func() { _ = archiver.Wait() })
	r.await("count(*) = 1 FROM pg_stat_replication")
	require.Zero(t, r.reported("on"), "a backup is no standby")

	storetest.Standby(t, server, "one")
	storetest.Standby(t, server, "db-2")
	r.await("count(*) = 3 FROM pg_stat_replication WHERE state = 'streaming'")
	for names, asynchronous := range map[string]int{
		``: 2, `gone`: 2, `ONE`: 1, `FIRST 1 (one)`: 1, `2 ("db-2", "one,")`: 1,
		`*`: 0, `one, "db-2"`: 0, `ANY 1 ("db-2","one","db-3")`: 0,
	} {
		r.set("synchronous_standby_names", names)
		r.await("count(*) = $1 FROM pg_stat_replication WHERE sync_state = 'async' AND application_name !~ '^pg_'",
			asynchronous)
		require.Equal(t, asynchronous, r.reported("on"), names)
	}

	r.set("synchronous_standby_names", "*")
	for commit, asynchronous := range map[string]int{"off": 2, "local": 2, "remote_write": 0, "remote_apply": 0} {
		require.Equal(t, asynchronous, r.reported(commit), commit)
	}
}
