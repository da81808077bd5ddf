package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	exitOK    = 0
	exitError = 2
)

// podBinary takes the data directory of a pod from a variable. The shipped binary offers no way to change it.
var podBinary string

// throughKubectl returns a function that runs a command as the plugin does for the user ada, and requires its exit
// code.
func throughKubectl(t *testing.T, dataDir string) func(code int, line string) string {
	if podBinary == "" {
		podBinary = harness.BuildPatched(t, []harness.Patch{
			{File: "app/cli/kubectl.go", Old: `"/data/node"`, New: `os.Getenv("POD_DATA_DIR")`},
		})
	}
	return func(code int, line string) string {
		t.Helper()
		cmd := harness.CommandOf(t, podBinary, strings.Fields("kubectl ada "+line)...)
		cmd.Env = append(cmd.Env, "POD_DATA_DIR="+dataDir)
		_, err := cmd.StdinPipe() // the end of the input would cancel the command
		require.NoError(t, err)
		out, err := cmd.CombinedOutput()
		require.Equal(t, code, cmd.ProcessState.ExitCode(), "%s: %v: %s", line, err, out)
		return string(out)
	}
}
