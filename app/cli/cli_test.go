package cli

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Scripts depend on these exit codes, so the tests state the numbers themselves.
const (
	exitOK          = 0
	exitDifferent   = 1
	exitError       = 2
	exitInterrupted = 130
)

// commandsOf returns a function that runs a command with some flags, and requires its exit code.
func commandsOf(t *testing.T, flags ...string) func(code int, args ...string) string {
	return func(code int, args ...string) string {
		t.Helper()
		out := new(output)
		got := run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, append(args, flags...))
		require.Equal(t, code, got, "%v: %s", args, out)
		return out.String()
	}
}

// output is a buffer that is safe for concurrent use.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// place returns the path of a new data directory. It is short enough for Postgres's socket,
// and accessible for Postgres's user.
func place(t *testing.T) string {
	dir, err := os.MkdirTemp("", "smeshery-cli-")
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o711))
	return filepath.Join(dir, "net")
}

// start runs a command until stop is called, which returns the exit code.
func start(t *testing.T, args ...string) (out *output, stop func() int) {
	ctx, cancel := context.WithCancel(t.Context())
	out = new(output)
	ended := make(chan int, 1)
	go func() { ended <- run(ctx, &terminal.UI{Stdout: out, Stderr: out}, args) }()
	return out, func() int {
		cancel()
		return <-ended
	}
}

func await(t *testing.T, out *output, pattern string) {
	re := regexp.MustCompile(pattern)
	require.Eventually(t, func() bool { return re.MatchString(out.String()) }, time.Minute,
		20*time.Millisecond, "%s", out)
}

func logged(t *testing.T, path string) string {
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(raw)
}

// filesIn returns the names in a directory, except for the lock.
func filesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if !os.IsNotExist(err) {
		require.NoError(t, err)
	}
	for _, e := range entries {
		if e.Name() != "LOCK" {
			names = append(names, e.Name())
		}
	}
	return names
}
