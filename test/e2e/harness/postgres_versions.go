package harness

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var newerPostgres = flag.Int("newer-postgres", 17, "major version of Postgres, above the installed ones")

// PostgresMajor returns the major version of a data directory of Postgres.
func PostgresMajor(t *testing.T, data string) int {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(data, "PG_VERSION"))
	require.NoError(t, err)
	major, err := strconv.Atoi(strings.TrimSpace(string(raw)))
	require.NoError(t, err)
	return major
}

// InstallNewerPostgres returns a directory with programs that the server's user can run. It needs micromamba.
func InstallNewerPostgres(t *testing.T) string {
	t.Helper()
	needs.Programs(t, "micromamba")
	dir, err := os.MkdirTemp("/tmp", "postgres") //nolint:usetesting // t.TempDir is private
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o755))
	OutputOf(t, exec.CommandContext(t.Context(), "micromamba", "create", "--quiet", "--yes", "--prefix", dir+"/env",
		"--override-channels", "--channel", "conda-forge", fmt.Sprint("postgresql=", *newerPostgres)))
	return dir + "/env/bin"
}
