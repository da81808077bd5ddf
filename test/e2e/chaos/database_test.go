package chaos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// offerNewerPostgres lets all nodes find a newer major version of Postgres. New databases still get the installed one.
func offerNewerPostgres(t *testing.T) {
	path := os.Getenv("PATH") + string(filepath.ListSeparator) + harness.InstallNewerPostgres(t)
	require.NoError(t, os.Setenv("PATH", path)) //nolint:usetesting // t.Setenv refuses parallel tests
}

// databaseDir is the data directory of the private Postgres.
func (f *farm) databaseDir() string { return filepath.Join(f.dir, postgres.Dir, "data") }

// postgresProgram returns the path of a program that fits the version of the private Postgres.
func (f *farm) postgresProgram(name string) string {
	dir, err := postgres.FindBinDir(f.t.Context(), harness.PostgresMajor(f.t, f.databaseDir()))
	require.NoError(f.t, err)
	return filepath.Join(dir, name)
}

// databaseURL is the address of the private Postgres while the node runs.
func (f *farm) databaseURL() string {
	host := filepath.Join(f.dir, postgres.Dir, "run")
	if named, err := os.ReadFile(filepath.Join(f.dir, postgres.Dir, "socket")); err == nil {
		host = strings.TrimSpace(string(named))
	}
	return "postgres://smeshery@/smeshery?host=" + host
}

// upgradePostgres follows docs/operations/upgrading.md.
func (f *farm) upgradePostgres() {
	newest, err := postgres.FindBinDir(f.t.Context(), 0)
	require.NoError(f.t, err)
	if isUpgraded := filepath.Dir(f.postgresProgram("postgres")) != newest; isUpgraded {
		f.loseDatabase()
		f.start()
	}
	f.stop()
	harness.Stdout(f.t, "node", "migrate", "--data-dir", f.dir, "--upgrade-postgres")
	f.remove("postgres/data.old")
}

// restoreBaseBackup follows docs/operations/backups.md, with a backup of the running node.
func (f *farm) restoreBaseBackup() {
	backup := filepath.Join(f.t.TempDir(), "data")
	harness.Shell(f.t, `"$1" --checkpoint=fast --pgdata "$2" --dbname "$3"`,
		f.postgresProgram("pg_basebackup"), backup, f.databaseURL())
	f.restoreScheduledBackup(func() {
		require.NoError(f.t, os.Mkdir(filepath.Dir(f.databaseDir()), 0o700))
		harness.Shell(f.t, `mv "$@"`, backup, f.databaseDir())
	})
}

// restoreDump follows docs/operations/backups.md, with a backup of the running node.
func (f *farm) restoreDump() {
	dump := filepath.Join(f.t.TempDir(), "node.dump")
	harness.Shell(f.t, `"$1" --format=custom --file "$2" "$3"`, f.postgresProgram("pg_dump"), dump, f.databaseURL())
	f.restoreScheduledBackup(func() {
		harness.Stdout(f.t, "node", "migrate", "--data-dir", f.dir, "--restore-dump", dump)
	})
}
