package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// openDir returns a short path that the server's user can enter.
func openDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/tmp", "pg") //nolint:usetesting // t.TempDir is private
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o711))
	return dir
}

func TestStart_LeavesWhatItCannotRead(t *testing.T) {
	const version = "data/PG_VERSION"
	for name, accident := range map[string]func(*os.Root) error{
		"no version":         func(*os.Root) error { return nil },
		"empty version":      func(r *os.Root) error { return r.WriteFile(version, nil, 0o600) },
		"damaged version":    func(r *os.Root) error { return r.WriteFile(version, []byte("x"), 0o600) },
		"unreadable version": func(r *os.Root) error { return r.Mkdir(version, 0o700) },
		"only the old one":   func(r *os.Root) error { return r.Rename("data", "data.old") },
		"unmounted volume": func(r *os.Root) error {
			return errors.Join(r.Rename("data", "away"), r.Mkdir("data", 0o700), r.Mkdir("run", 0o700))
		},
		"unplugged disk": func(r *os.Root) error {
			require.NoError(t, r.Rename("data", "away"))
			return r.Symlink("disk", "data")
		},
	} {
		root, err := os.OpenRoot(t.TempDir())
		require.NoError(t, err)
		require.NoError(t, root.MkdirAll("data/rows", 0o700))
		require.NoError(t, accident(root))
		require.NoError(t, root.Close())
		_, err = postgres.Start(t.Context(), postgres.Config{Dir: root.Name()})
		require.ErrorIs(t, err, postgres.ErrUnreadable, name)
		require.NotContains(t, err.Error(), "rename it to data", name)
		rows, _ := filepath.Glob(root.Name() + "/*/rows")
		require.Len(t, rows, 1, name)
	}
}

func TestStart_RebuildsWhatIsDisposable(t *testing.T) {
	needs.Time(t)
	dir := openDir(t)
	require.NoError(t, os.MkdirAll(dir+"/data.new/base", 0o700)) // of an interrupted first start
	require.NoError(t, os.Mkdir(dir+"/data", 0o700))
	s := start(t, dir)
	query[int](t, s.URL(s.Database()), "CREATE TABLE t AS SELECT 7 AS n", "SELECT 1")
	restart := func() {
		require.NoError(t, os.MkdirAll(dir+"/data.new/base", 0o700)) // of an interrupted upgrade
		s = start(t, dir)
		require.NoDirExists(t, dir+"/data.new")
		require.Equal(t, 7, query[int](t, s.URL(s.Database()), "", "SELECT n FROM t"))
		s.Stop(t.Context())
	}
	s.Stop(t.Context())
	for _, size := range []int{0, 10} {
		for _, name := range []string{
			"lock", "socket", "run/.s.PGSQL.5432", "run/.s.PGSQL.5432.lock", "data/postmaster.pid", "data/PG_VERSION",
			"data/postmaster.opts", "data/pg_hba.conf", "data/pg_ident.conf", "data/postgresql.conf",
			"data/postgresql.auto.conf", "data/pg_logical/replorigin_checkpoint", "data/pg_stat/pgstat.stat",
		} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), make([]byte, size), 0o644))
		}
		restart()
	}

	all, _ := filepath.Glob(dir + "/data/*")
	for _, path := range all {
		_ = syscall.Rmdir(path) // those that are empty
	}
	require.NoError(t, os.Chmod(dir+"/data", 0o777))
	require.NoError(t, os.WriteFile(dir+"/data/postmaster.pid", fmt.Appendln(nil, os.Getpid()), 0o644))
	for _, name := range []string{"PGUSER", "PGPORT", "PGSERVICE", "PGOPTIONS", "PGTZ", "PGTARGETSESSIONATTRS"} {
		t.Setenv(name, "other")
	}
	renamed := filepath.Join(openDir(t), `a, "ü" $b%+&'`)
	require.NoError(t, os.Rename(dir, renamed))
	dir = renamed
	restart()

	require.NoError(t, os.Mkdir(dir+"/data.new", 0o700))
	for _, database := range []string{"16384", "5"} { // the node's, and postgres
		require.NoError(t, os.Truncate(filepath.Join(dir, "data/base", database, "pg_filenode.map"), 0))
		_, err := postgres.Start(t.Context(), postgres.Config{Dir: dir, Settings: fast})
		require.ErrorContains(t, err, database+"/pg_filenode.map")
		require.DirExists(t, dir+"/data.new")
	}
}

func supervise(t *testing.T, dir string) *postgres.Supervised {
	server, err := postgres.StartSupervised(t.Context(), postgres.Config{Dir: dir, Settings: fast})
	require.NoError(t, err)
	server.SetProbeInterval(50 * time.Millisecond)
	var running sync.WaitGroup
	running.Go(func() { server.Supervise(t.Context(), func(err error) { t.Error(err) }) })
	t.Cleanup(func() {
		running.Wait()
		server.Stop(context.Background())
	})
	return server
}

func TestSupervised_RestartsAServerThatRefuses(t *testing.T) {
	needs.Time(t)
	dir := openDir(t)
	server := supervise(t, dir)
	for name, accident := range map[string]func(pid int) error{
		"socket removed": func(int) error { return os.RemoveAll(dir + "/run") },
		"SIGTERM":        func(pid int) error { return syscall.Kill(pid, syscall.SIGTERM) },
		"shared memory removed": func(pid int) error {
			maps, _ := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
			require.NotContains(t, string(maps), "/dev/shm/PostgreSQL", "logind would remove it")
			return os.RemoveAll(dir + "/data/pg_dynshmem")
		},
	} {
		session, err := pgx.Connect(t.Context(), server.URL())
		require.NoError(t, err)
		before := server.PID()
		require.NoError(t, accident(before))
		require.Eventually(t, func() bool { return server.PID() != before }, time.Minute, 10*time.Millisecond, name)
		require.Equal(t, 1, query[int](t, server.URL(), "", "SELECT 1"))
		_ = session.Close(t.Context())
	}
}

func TestCheckLocks_RefusesOnlyWhatMayBeTheServer(t *testing.T) {
	proc, me := t.TempDir(), os.Geteuid()
	require.NoError(t, errors.Join(os.Mkdir(proc+"/7", 0o700), os.WriteFile(proc+"/lock", []byte("7\n"), 0o600)))
	check := func(name, state string, uid int) error {
		status := fmt.Appendf(nil, "Name:\t%s\nState:\t%s\nUid:\t%d\t0\n", name, state, uid)
		require.NoError(t, os.WriteFile(proc+"/7/status", status, 0o600))
		return postgres.CheckLocks(proc, proc+"/lock")
	}
	require.ErrorContains(t, check("postgres", "S", me), "process 7")
	require.NoError(t, errors.Join(check("sh", "S", me), check("postgres", "Z", me), check("postgres", "S", me+1)))
	require.NoError(t, os.Symlink("/other", proc+"/7/cwd"))
	require.NoError(t, check("postgres", "S", me))
}

// The newer programs only print their version, so the upgrade fails.
func TestUpgrade_MarksTheOldDatabase(t *testing.T) {
	needs.Time(t)
	dir, bin := openDir(t), openDir(t)
	program := "#!/bin/sh\necho 'postgres (PostgreSQL) 99.1'\necho share_path=" + bin + "\n"
	for _, name := range []string{"/postgres", "/initdb"} {
		require.NoError(t, os.WriteFile(bin+name, []byte(program), 0o755))
	}
	require.NoError(t, os.WriteFile(bin+"/postgresql.conf.sample", nil, 0o644))
	s := start(t, dir)
	t.Setenv("PATH", os.Getenv("PATH")+":"+bin)
	s.Stop(t.Context())
	_, _, err := postgres.Upgrade(t.Context(), dir, "CREATE TABLE t AS SELECT 7 AS n")
	require.ErrorContains(t, err, "pg_upgrade")
	s = start(t, dir)
	require.Equal(t, 7, query[int](t, s.URL(s.Database()), "", "SELECT n FROM t"))

	linked := t.TempDir()
	require.NoError(t, os.Symlink(t.TempDir(), linked+"/data"))
	_, _, err = postgres.Upgrade(t.Context(), linked, "")
	require.ErrorContains(t, err, "is a link")
}

// Root restores a backup with tar --no-same-owner, cp -r or pg_basebackup.
func TestStart_TakesADirectoryThatRootHasRestored(t *testing.T) {
	needs.Root(t)
	cfg := postgres.Config{Dir: openDir(t), Settings: fast}
	server, err := postgres.Start(t.Context(), cfg)
	require.NoError(t, err)
	query[int](t, server.URL(server.Database()), "CREATE TABLE t AS SELECT 7 AS n", "SELECT n FROM t")
	server.Stop(t.Context())
	require.NoError(t, filepath.WalkDir(cfg.Dir, func(path string, _ os.DirEntry, err error) error {
		return errors.Join(err, os.Lchown(path, 0, 0))
	}))

	server, err = postgres.Start(t.Context(), cfg)
	require.NoError(t, err)
	defer server.Stop(t.Context())
	require.Equal(t, 7, query[int](t, server.URL(server.Database()), "SELECT 1", "SELECT n FROM t"))
}

func TestSupervised_KnowsWhyItCannotRestart(t *testing.T) {
	needs.Time(t)
	dir := openDir(t)
	server := supervise(t, dir)
	require.NoError(t, os.Rename(dir+"/data/pg_xact", dir+"/data/moved"))
	require.NoError(t, syscall.Kill(server.PID(), syscall.SIGQUIT))
	require.Eventually(t, func() bool { return server.StartErr() != nil }, time.Minute, 10*time.Millisecond)
	require.ErrorContains(t, server.StartErr(), "pg_xact")
	require.NoError(t, os.Rename(dir+"/data/moved", dir+"/data/pg_xact"))
	require.Eventually(t, func() bool { return server.StartErr() == nil }, time.Minute, 10*time.Millisecond)
}
