package test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/harness"
)

var newerPostgres = flag.Int("newer-postgres", 17, "major version of Postgres, above the installed ones")

// The identity needs no confirmation, and continues its chain of ATXs. The test needs micromamba.
func TestStandalone_PostgresUpgraded_WithTools(t *testing.T) {
	newer := installNewerPostgres(t)
	s := harness.NewStandalone(t)
	s.Start()
	s.Reach(harness.QuickFirst + 2)
	s.Kill()
	before := postgresMajor(t, s.Dir+"/postgres/data")

	t.Setenv("PATH", os.Getenv("PATH")+":"+newer)
	upgrade := []string{"migrate", "--data-dir", s.Dir, "--upgrade-postgres"}
	out, err := exec.Command(harness.Program(t), upgrade...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Greater(t, postgresMajor(t, s.Dir+"/postgres/data"), before)
	require.Equal(t, before, postgresMajor(t, s.Dir+"/postgres/data.old"))
	out, _ = exec.Command(harness.Program(t), upgrade...).CombinedOutput()
	require.Contains(t, string(out), "no newer version is installed")

	s.Start()
	s.RequireOneATXEach(1, 1)
	s.AwaitPublished(s.Status().Current/harness.QuickPerEpoch+2, 1)
	require.NotContains(t, s.Logged(), "halted")
	s.RequireNoneMalicious()
}

func postgresMajor(t *testing.T, data string) int {
	raw, err := os.ReadFile(data + "/PG_VERSION")
	require.NoError(t, err)
	major, err := strconv.Atoi(strings.TrimSpace(string(raw)))
	require.NoError(t, err)
	return major
}

// installNewerPostgres returns a directory with programs that the server's user can run.
func installNewerPostgres(t *testing.T) string {
	dir, err := os.MkdirTemp("/tmp", "postgres") //nolint:usetesting // t.TempDir is private
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o755))
	out, err := exec.Command("micromamba", "create", "--quiet", "--yes", "--prefix", dir+"/env",
		"--override-channels", "--channel", "conda-forge", fmt.Sprint("postgresql=", *newerPostgres)).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return dir + "/env/bin"
}
