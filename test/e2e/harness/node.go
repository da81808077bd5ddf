package harness

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// Node is a whole node in one process, which a test starts, kills and starts again.
type Node struct {
	*API
	// Dir is its data directory.
	Dir string
	// Program is the path of the smeshery of the next start. By default it is the program under test.
	Program string
	// Args is the command line of the next start.
	Args []string
	// Env has further entries of its environment.
	Env []string
	// Public and Metrics are the addresses of the gRPC API and of the metrics. Await sets them.
	Public, Metrics string

	private string
	out     output // of all runs
	// launched is where the output of the last run begins.
	launched int
}

// NewNode returns a node that is not started yet. dir is in a DataDir, and args begin with run or standalone.
func NewNode(t *testing.T, dir string, args ...string) *Node {
	t.Helper()
	s := &Node{API: &API{t: t}, Dir: dir, Args: slices.Concat(args, []string{"--data-dir", dir})}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("output:\n%s", s.out.String())
			logEnd(t, filepath.Join(dir, nodeLog), 20_000)
		}
	})
	return s
}

// withConfig adds a --config to flags that have none.
func withConfig(flags []string, file string) []string {
	if slices.Contains(flags, "--config") {
		return flags
	}
	return append([]string{"--config", file}, flags...)
}

// NewStandalone returns a standalone network with the parameters Quick, which is not started yet. args are flags,
// and a --config among them replaces Quick.
func NewStandalone(t *testing.T, args ...string) *Node {
	t.Helper()
	args = withConfig(args, ConfigFile(t, Quick))
	return NewNode(t, filepath.Join(DataDir(t), "net"), append([]string{
		"standalone", "--poet-listener", porttest.Reserve(t),
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0",
		"--grpc-json-listener", "127.0.0.1:0",
		"--metrics-listener", "127.0.0.1:0", "--console-listener", "127.0.0.1:0",
		"--console-auth", "forwarded", // tests and their browsers have listeners, as proxies have
	}, args...)...)
}

// Start runs the node, and returns when its APIs are open.
func (s *Node) Start() {
	s.t.Helper()
	s.Launch()
	s.Await()
}

// Launch runs the node, and returns at once.
func (s *Node) Launch() {
	s.t.Helper()
	cmd := command(s.t, cmp.Or(s.Program, Program(s.t)), s.Args)
	cmd.Env = append(cmd.Env, s.Env...)
	cmd.Stdout = &s.out
	cmd.Stderr = &s.out
	s.launched = len(s.out.String())
	s.process = Start(s.t, cmd)
}

// Await waits until the node has printed its addresses, which end with the address of the metrics.
func (s *Node) Await() {
	s.t.Helper()
	const metrics = "metrics +http://"
	require.Eventually(s.t, func() bool { return s.address(metrics) != "" || s.process.exited() },
		time.Minute, 10*time.Millisecond, "the node does not start")
	s.requireRunning()
	s.Public = s.address("public ")
	s.private = s.address("private ")
	s.JSON = s.address("json ")
	s.Metrics = s.address(metrics)
}

// AwaitRestart calls cause, and waits until the running process has started its services again.
func (s *Node) AwaitRestart(cause func()) {
	s.t.Helper()
	s.launched = len(s.out.String())
	cause()
	s.Await()
}

// address returns the one that the last run has printed after a pattern; empty if there is none.
func (s *Node) address(after string) string {
	if m := regexp.MustCompile(after + `(127\.0\.0\.1:\d+)\D`).FindStringSubmatch(s.printed()); m != nil {
		return m[1]
	}
	return ""
}

// PID returns the process id of the last run.
func (s *Node) PID() int { return s.process.cmd.Process.Pid }

// Kill kills the node with SIGKILL. Its Postgres exits by itself.
func (s *Node) Kill() { _ = s.process.Kill() }

// Wait waits until the node exits by itself, and returns nil if its status is 0.
func (s *Node) Wait() error { return s.process.Wait() }

// Interrupt sends SIGINT, requires an exit with status 0, and returns how long the node took to stop.
func (s *Node) Interrupt() time.Duration {
	s.t.Helper()
	began := time.Now()
	require.NoError(s.t, s.process.Interrupt())
	return time.Since(began)
}
