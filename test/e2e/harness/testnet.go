package harness

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/testnet"
)

// Testnet is a process of smeshery testnet: whole nodes, which are connected by libp2p. Their names are node-1, node-2
// and so on.
type Testnet struct {
	// Dir has the data directory of each node under its name.
	Dir string

	t       *testing.T
	process *Process
}

// StartTestnet starts a new network, and returns at once. args are flags of smeshery testnet.
func StartTestnet(t *testing.T, nodes int, settings map[string]any, args ...string) *Testnet {
	t.Helper()
	c := &Testnet{t: t, Dir: filepath.Join(DataDir(t), "net")}
	t.Cleanup(func() {
		if t.Failed() {
			logs, _ := filepath.Glob(filepath.Join(c.Dir, "node-*", nodeLog))
			for _, path := range logs {
				logEnd(t, path, 5_000)
			}
		}
	})
	c.Start(settings, append([]string{"--nodes", strconv.Itoa(nodes)}, args...)...)
	return c
}

// Start runs a stopped network with settings for all nodes.
func (c *Testnet) Start(settings map[string]any, args ...string) {
	c.t.Helper()
	args = append([]string{"testnet", "--config", ConfigFile(c.t, settings), "--data-dir", c.Dir}, args...)
	cmd := Command(c.t, args...)
	// At the end of the test the process stops its nodes, so that none of them outlives its directory.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 20 * time.Second
	cmd.Stderr = c.t.Output()
	p := Start(c.t, cmd)
	c.t.Cleanup(func() { _ = p.Wait() })
	c.process = p
}

// Stop stops all nodes in order.
func (c *Testnet) Stop() {
	c.t.Helper()
	require.NoError(c.t, c.process.end(os.Interrupt))
}

// Wait waits until the process exits by itself, and returns nil if its status is 0.
func (c *Testnet) Wait() error { return c.process.Wait() }

// Plan returns the genesis time and the nodes of a network that has started.
func (c *Testnet) Plan() (p *testnet.Plan) {
	c.t.Helper()
	raw, err := os.ReadFile(filepath.Join(c.Dir, "plan.json"))
	require.NoError(c.t, err)
	require.NoError(c.t, json.Unmarshal(raw, &p))
	return p
}

func (c *Testnet) node(name string) testnet.Node {
	c.t.Helper()
	nodes := c.Plan().Nodes
	i := slices.IndexFunc(nodes, func(n testnet.Node) bool { return n.Name == name })
	require.GreaterOrEqual(c.t, i, 0, "no node %s", name)
	return nodes[i]
}

// API returns a client of a node.
func (c *Testnet) API(node string) *API {
	c.t.Helper()
	return &API{t: c.t, JSON: c.node(node).JSON}
}
