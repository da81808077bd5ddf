package storetest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

// BaseBackup copies a running server with pg_basebackup, and returns a directory for Server. That server is a standby
// which follows no primary, so it lacks every later commit when it is promoted.
func BaseBackup(t TB, primary *postgres.Server) string {
	t.Helper()
	programs, err := postgres.FindBinDir(t.Context(), 0)
	require.NoError(t, err)
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	out, err := exec.CommandContext(t.Context(), filepath.Join(programs, "pg_basebackup"), "--pgdata", data,
		"--dbname", primary.URL("postgres"), "--checkpoint=fast", "--no-sync", "--no-manifest").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.NoError(t, os.WriteFile(filepath.Join(data, "standby.signal"), nil, 0o600))

	// If the test runs as root, servers run as another user.
	socket, err := os.Stat(primary.SocketDir())
	require.NoError(t, err)
	owner := socket.Sys().(*syscall.Stat_t)
	require.NoError(t, filepath.WalkDir(data, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, int(owner.Uid), int(owner.Gid))
	}))
	return dir
}

// Standby starts a server that follows a primary. It may not have connected yet. It is asynchronous, unless
// synchronous_standby_names of the primary has its name.
func Standby(t TB, primary *postgres.Server, name string) *postgres.Server {
	t.Helper()
	return Server(t, BaseBackup(t, primary), map[string]string{
		"primary_conninfo": primary.URL("postgres"), "cluster_name": name,
	})
}

// Promote makes a standby a primary on a new timeline, and returns when it accepts writes.
func Promote(t TB, standby *postgres.Server) {
	t.Helper()
	conn, err := store.Connect(t.Context(), standby.URL("postgres"))
	require.NoError(t, err)
	defer func() { _ = conn.Close(t.Context()) }()
	var promoted bool
	require.NoError(t, conn.QueryRow(t.Context(), "SELECT pg_promote()").Scan(&promoted))
	require.True(t, promoted)
}
