package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/nodeapi"
)

// inPod returns a function that runs a command as the plugin does for the user ada, and requires its exit code.
func inPod(t *testing.T, dataDir string) func(code int, line string) string {
	shipped := podDataDir
	podDataDir = dataDir
	t.Cleanup(func() { podDataDir = shipped })
	return func(code int, line string) string {
		t.Helper()
		return commandsOf(t)(code, strings.Fields("kubectl ada "+line)...)
	}
}

func TestKubectl_TouchesNoFileOfThePod(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	kubectl := inPod(t, filepath.Join(dir, "node"))
	for _, line := range []string{
		"wallet create", "run", "run nats-server", "config print", "post init", "node migrate", "identity pack",
		"identity export a", "identity import a", "identity create --total", "status -d /secrets", "status -c /secrets",
		"-c /secrets status", "status --api elsewhere:9093", "disk list --key /secrets/tls.key",
	} {
		require.Contains(t, kubectl(exitError, line), "not available through kubectl", line)
	}
	require.Contains(t, kubectl(exitError, "--preset standalone"), "unknown flag")
	require.Contains(t, kubectl(exitError, "kubectl bob status"), "unknown command")
	require.Contains(t, kubectl(exitError, "node support-bundle a.zip"), "the file must directly follow")
	for _, line := range []string{"identity create", "identity list"} {
		require.Contains(t, kubectl(exitError, line), "the API gateway in the pod is not running", line)
	}
	require.Empty(t, filesIn(t, dir))
}

func TestKubectl_OffersNoFlagThatNamesAFile(t *testing.T) {
	root := Commands(io.Discard)
	confine(root)
	eachCommand(t, root, func(t *testing.T, c *cobra.Command) {
		if !nodeapi.IsOfferedToKubectl(c) {
			return
		}
		if c.Name() != "support-bundle" {
			require.NotRegexp(t, `FILE|DIR`, c.Use)
		}
		c.Flags().VisitAll(func(flag *pflag.Flag) {
			if _, isLocked := flag.Value.(lockedValue); !isLocked {
				value, _ := pflag.UnquoteUsage(flag)
				require.NotRegexp(t, `(?i)file|dir|path|url`, flag.Name+" "+value)
				require.NotRegexp(t, `^(namespace|context|cluster|user|as|release)$`, flag.Name, "the plugin takes it")
			}
		})
	})
}

func TestKubectl_HelpListsOnlyItsCommands(t *testing.T) {
	kubectl := inPod(t, t.TempDir())
	page := kubectl(exitOK, "help")
	require.Contains(t, page, "Usage: kubectl smeshery COMMAND")
	require.Regexp(t, `(?m)^  disk  `, page)
	require.NotRegexp(t, `wallet|standalone`, page)
	require.NotContains(t, kubectl(exitOK, "disk drain --help"), "--ca-cert")
}
