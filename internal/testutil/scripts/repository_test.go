package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const projectRoot = "../../.."

// repository is a temporary directory with one of the scripts. Its tests are not parallel: a program cannot be
// executed while the fork of another test has it open for writing.
type repository struct {
	*testing.T
	dir string
	env []string
}

func newRepository(t *testing.T, script string) *repository {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(projectRoot, "scripts", script))
	require.NoError(t, err)
	r := &repository{T: t, dir: t.TempDir(), env: []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}}
	r.write("scripts/"+script, string(text))
	return r
}

func (r *repository) write(name, text string) {
	r.Helper()
	path := filepath.Join(r.dir, name)
	require.NoError(r, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(r, os.WriteFile(path, []byte(text), 0o755))
}

// run returns the standard output and the standard error of a command, without the last newline.
func (r *repository) run(args ...string) (stdout, stderr string, err error) {
	var out, messages strings.Builder
	cmd := exec.CommandContext(r.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = r.dir, r.env, &out, &messages
	err = cmd.Run()
	return strings.TrimSpace(out.String()), strings.TrimSpace(messages.String()), err
}

// succeeds returns the standard output of a command.
func (r *repository) succeeds(args ...string) string {
	r.Helper()
	stdout, stderr, err := r.run(args...)
	require.NoError(r, err, stderr)
	return stdout
}

// fails returns the standard error of a command.
func (r *repository) fails(args ...string) string {
	r.Helper()
	stdout, stderr, err := r.run(args...)
	require.Error(r, err, stdout)
	return stderr
}
