package harness

import (
	"bytes"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Command returns a command that runs smeshery. Pass it to Start unless it ends by itself.
func Command(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	return command(t, Program(t), args)
}

// Lab returns a command that runs smeshery-lab with the smeshery of the tests.
func Lab(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	path, err := lab()
	require.NoError(t, err)
	return command(t, path, slices.Concat(args, []string{"--smeshery", Program(t)}))
}

func command(t testing.TB, path string, args []string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), path, args...)
	cmd.Env = append(cmd.Environ(), watchRaces(t))
	if slices.Contains(args, "--listen") {
		// As in go-spacemesh, that flag only adds an address. The variable replaces the default, which is public.
		cmd.Env = append(cmd.Env, "SMESHERY_P2P_LISTEN="+Multiaddress("127.0.0.1:0"))
	}
	return cmd
}

// OutputOf runs a command that must succeed, and returns all that it printed.
func OutputOf(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

// Stdout runs smeshery, which must succeed, and returns its standard output.
func Stdout(t *testing.T, args ...string) string {
	t.Helper()
	cmd := Command(t, args...)
	var out, errs bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &errs
	require.NoError(t, cmd.Run(), "%v:\n%s%s", args, out.String(), errs.String())
	return out.String()
}

// RequireRefusal runs smeshery, which must fail with a reason.
func RequireRefusal(t *testing.T, args []string, why string) {
	t.Helper()
	cmd := Command(t, args...)
	out, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Equal(t, 2, cmd.ProcessState.ExitCode(), "%s", out)
	require.Contains(t, string(out), why)
}

// Shell runs a script of sh, which must succeed, and returns all that it printed, without the space around it.
func Shell(t *testing.T, script string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", script, "sh"}, args...)...)
	return strings.TrimSpace(OutputOf(t, cmd))
}

// CLI runs the commands of an operator on the node of a data directory, and logs them with their output.
type CLI struct {
	T       *testing.T
	DataDir string
}

// Try runs a command, and returns all that it printed.
func (c CLI) Try(args ...string) (string, error) {
	c.T.Helper()
	out, err := Command(c.T, slices.Concat(args, []string{"--data-dir", c.DataDir})...).CombinedOutput()
	c.T.Logf("smeshery %s\n%s", strings.Join(args, " "), out)
	return string(out), err
}

// Run is Try for a command that must succeed.
func (c CLI) Run(args ...string) string {
	c.T.Helper()
	out, err := c.Try(args...)
	require.NoError(c.T, err)
	return out
}

// Refused is Try for a command that must end with the exit code of an error.
func (c CLI) Refused(args ...string) string {
	c.T.Helper()
	out, err := c.Try(args...)
	require.EqualError(c.T, err, "exit status 2")
	return out
}
