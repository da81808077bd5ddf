package system

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The identity needs no confirmation, and continues its chain of ATXs. The test needs micromamba.
func TestStandalone_PostgresUpgraded(t *testing.T) {
	needs.Suite(t)
	newer := harness.InstallNewerPostgres(t)
	s := harness.NewStandalone(t)
	s.Start()
	s.Reach(harness.QuickFirst + 2)
	s.Kill()
	before := harness.PostgresMajor(t, s.Dir+"/postgres/data")

	t.Setenv("PATH", os.Getenv("PATH")+":"+newer)
	upgrade := []string{"node", "migrate", "--data-dir", s.Dir, "--upgrade-postgres"}
	out, err := exec.Command(harness.Program(t), upgrade...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Greater(t, harness.PostgresMajor(t, s.Dir+"/postgres/data"), before)
	require.Equal(t, before, harness.PostgresMajor(t, s.Dir+"/postgres/data.old"))
	out, _ = exec.Command(harness.Program(t), upgrade...).CombinedOutput()
	require.Contains(t, string(out), "no newer version is installed")

	s.Start()
	s.RequireOneATXEach(1, 1)
	s.AwaitPublished(s.Status().Current/harness.QuickPerEpoch+2, 1)
	require.NotContains(t, s.Logged(), "halted")
	s.RequireNoneMalicious()
}
