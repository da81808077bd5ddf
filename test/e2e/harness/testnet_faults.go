package harness

import (
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/testnet"
)

// StopNode stops a node in order.
func (c *Testnet) StopNode(node string) { c.control("stop", node) }

// KillNode kills a node with SIGKILL. It is not restarted.
func (c *Testnet) KillNode(node string) { c.control("kill", node) }

// StartNode starts a node that was stopped or killed.
func (c *Testnet) StartNode(node string) { c.control("start", node) }

// AddNode adds a node, which syncs from genesis.
func (c *Testnet) AddNode() { c.control("add") }

// Partition separates some nodes from all others.
func (c *Testnet) Partition(nodes ...string) { c.control("partition", nodes...) }

// Heal ends a partition.
func (c *Testnet) Heal() { c.control("heal") }

func (c *Testnet) control(action string, nodes ...string) {
	c.t.Helper()
	_, err := testnet.Control(c.t.Context(), c.Dir, action, nodes)
	require.NoError(c.t, err, "%s %v", action, nodes)
}
