package commands

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// withoutDeadlines are the flags of a network that has no deadline that a busy machine would miss.
var withoutDeadlines = []string{"--layer-duration=5m", "--phase-shift=40m"}

// newDir returns the path of a data directory that does not exist yet.
func newDir(t *testing.T) string { return filepath.Join(harness.DataDir(t), "net") }

// freePorts returns flags for all listeners of a standalone network.
func freePorts(t *testing.T) []string {
	return []string{
		"--grpc-public-listener=127.0.0.1:0", "--grpc-private-listener=127.0.0.1:0", "--metrics-listener=127.0.0.1:0",
		"--console-listener=127.0.0.1:0", "--poet-listener=" + porttest.Reserve(t),
	}
}

// standalone returns the command line of a network with the shipped parameters.
func standalone(t *testing.T, flags ...string) []string {
	return slices.Concat([]string{"standalone"}, freePorts(t), flags)
}

func launch(t *testing.T, dir string, args ...string) *harness.Node {
	t.Helper()
	node := harness.NewNode(t, dir, args...)
	node.Launch()
	return node
}

func within(t *testing.T, timeout time.Duration) harness.Waiter {
	return harness.Waiter{Test: t, Interval: time.Second, Timeout: timeout}
}

// startFarm starts a node, and its storage worker rack1 with the disk d1. token is the worker's invitation.
func startFarm(t *testing.T, flags ...string) (node, worker *harness.Node, token string) {
	t.Helper()
	listener := porttest.Reserve(t)
	args := standalone(t, "--metrics-listener=", "--worker-listener", listener)
	node = launch(t, newDir(t), slices.Concat(args, withoutDeadlines, flags)...)
	node.AwaitMatch(`API +public`)
	kubectl := throughKubectl(t, node.Dir)
	token = regexp.MustCompile(`--token[ =](\S+)`).FindStringSubmatch(kubectl(exitOK, "worker invite rack1"))[1]
	worker = launch(t, t.TempDir(), "run", "storage-worker", listener, "--token", token,
		"--disk", "d1="+t.TempDir(), "--allow-system-disk", "--metrics-listener=", "--copy-listener=")
	within(t, time.Minute).Await("the node has the worker's disk", func() bool {
		return strings.Contains(kubectl(exitOK, "disk list"), "rack1:d1")
	})
	return node, worker, token
}

// awaitInitialProof returns when the log of a node shows a step that follows the first proof of an identity.
func awaitInitialProof(t *testing.T, node *harness.Node) {
	t.Helper()
	node.AwaitMatch(`API +public`)
	laterStep := regexp.MustCompile(`(?s)step=initial_proof.*step=(waiting_for_window|registering|waiting_for_poet)`)
	within(t, 3*time.Minute).Await("the identity has a proof", func() bool {
		return laterStep.MatchString(node.Logged())
	})
}
