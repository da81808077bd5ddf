package harness

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// database is the primary or the standby of a Redundant node.
type database struct {
	*postgres.Server
	dir   string
	admin *store.DB
}

func (r *Redundant) standby() int { return firstDatabase + secondDatabase - r.primary }

func (r *Redundant) databaseURL(client int, parameters string) string {
	return fmt.Sprintf("postgres://%s,%s/smeshery?target_session_attrs=read-write&%s",
		r.address(client, firstDatabase), r.address(client, secondDatabase), parameters)
}

// DatabaseURL returns the URL with which the test reaches the primary as the replicas do.
func (r *Redundant) DatabaseURL(parameters string) string {
	return r.databaseURL(testClient, parameters)
}

// OwnerURL returns the URL of the superuser at the socket of the primary.
func (r *Redundant) OwnerURL() string {
	primary := r.databases[r.primary]
	return primary.URL(primary.Database())
}

// ReloadDatabases calls change with the data directory of each server, and returns when both have read their files.
// Later standbys copy the files of the primary.
func (r *Redundant) ReloadDatabases(change func(dataDir string)) {
	for _, db := range r.databases {
		change(filepath.Join(db.dir, "data"))
		changed := time.Now()
		_, err := db.admin.Exec(r.t.Context(), "SELECT pg_reload_conf()")
		require.NoError(r.t, err)
		Waiter{Test: r.t, Interval: time.Second, Timeout: time.Minute}.Await("postgres has reloaded", func() bool {
			loaded, err := store.Query[time.Time](r.t.Context(), db.admin, "SELECT pg_conf_load_time()").One()
			require.NoError(r.t, err)
			return loaded.After(changed)
		})
	}
}

func (r *Redundant) startDatabases() {
	r.primary = firstDatabase
	db := r.startDatabase(r.primary, r.t.TempDir())
	const rules = "local all,replication all trust\nhost all,replication all 127.0.0.0/8 trust\n"
	require.NoError(r.t, atomicfile.Replace(filepath.Join(db.dir, "data", "pg_hba.conf"), []byte(rules), 0o644))
	r.synchronize("")
	OutputOf(r.t, Command(r.t, "node", "migrate", "--database", r.OwnerURL()))
	r.addStandby()
}

func (r *Redundant) startDatabase(server int, dir string) *database {
	s := storetest.Server(r.t, dir, map[string]string{
		"listen_addresses": strings.Join(r.addressesOf(server), ","), "shared_buffers": "32MB", "fsync": "off",
		"max_connections": "300", "primary_conninfo": "user=smeshery host=" + r.address(standbyClient, r.primary),
	})
	r.databases[server] = &database{s, dir, storetest.Open(r.t, s.URL(s.Database()), "")}
	return r.databases[server]
}

// addStandby returns when commits wait for a new standby.
func (r *Redundant) addStandby() {
	r.startDatabase(r.standby(), storetest.BaseBackup(r.t, r.databases[r.primary].Server))
	require.Eventually(r.t, func() bool { return r.Count("pg_stat_replication WHERE state = 'streaming'") > 0 },
		time.Minute, 100*time.Millisecond)
	r.synchronize("*")
}

func (r *Redundant) synchronize(standbys string) {
	for _, sql := range []string{
		"ALTER SYSTEM SET synchronous_standby_names = '" + standbys + "'", "SELECT pg_reload_conf()",
	} {
		_, err := r.databases[r.primary].admin.Exec(r.t.Context(), sql)
		require.NoError(r.t, err)
	}
}

// failDatabase injects a fault, and at once does what a manager of Postgres does: it promotes the standby, or lets
// commits proceed without it. A former primary is not fenced, so that clients have to leave it by themselves.
func (r *Redundant) failDatabase(server int, fault Fault) (repair func()) {
	db := r.databases[server]
	reconnect := func() {}
	first := postmaster(filepath.Join(db.dir, "data", postmasterFile))
	signal := func(s syscall.Signal) {
		for _, pid := range family(first) {
			_ = syscall.Kill(pid, s) // a backend may have exited
		}
	}
	switch fault {
	case Killed:
		signal(syscall.SIGKILL)
	case Frozen:
		signal(syscall.SIGSTOP)
	case ReadOnly:
		r.limitFiles("0", family(first)...)
	default:
		reconnect = r.cut(append(r.addressesOf(server), r.address(standbyClient, r.primary))...)
	}
	if server == r.primary {
		r.primary = r.standby()
		storetest.Promote(r.t, r.databases[r.primary].Server)
	}
	r.synchronize("")
	return func() {
		select {
		case <-db.Done():
		default:
			signal(syscall.SIGKILL)
			<-db.Done()
		}
		reconnect()
		r.addStandby()
	}
}

// family returns a process and its children.
func family(pid int) []int {
	all := []int{pid}
	files, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, file := range files {
		if status, _ := os.ReadFile(file); bytes.Contains(status, fmt.Appendf(nil, "\nPPid:\t%d\n", pid)) {
			child, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			all = append(all, child)
		}
	}
	return all
}

// Count returns the number of rows that follow FROM, on the primary.
func (r *Redundant) Count(from string, args ...any) (n int) {
	r.t.Helper()
	row := r.databases[r.primary].admin.QueryRow(r.t.Context(), "SELECT count(*) FROM "+from, args...)
	assert.NoError(r.t, row.Scan(&n))
	return n
}
