package multinode

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Six nodes have one history. A third of them separates for two epochs, one of them is killed meanwhile;
// the others go on. Then all have one history again, and a new node joins it.
func TestTestnet_SixNodes(t *testing.T) {
	needs.Suite(t)
	const perEpoch, first = 4, 8
	c := harness.StartTestnet(t, 6, harness.Unhurried)
	before := c.AwaitSameHistory(first + 3*perEpoch)
	require.Equal(t, []uint32{6, 6, 6}, before.ATXs[1:4])
	require.GreaterOrEqual(t, before.Blocks, perEpoch)

	c.Partition("node-5", "node-6")
	alone := c.AwaitSameRoot(before.Layers+perEpoch, "node-1", "node-2", "node-3", "node-4")
	c.KillNode("node-6")
	alone = c.AwaitSameRoot(alone+perEpoch, "node-1", "node-2", "node-3", "node-4")
	c.Heal()
	c.StartNode("node-6")
	c.AddNode()
	after := c.AwaitSameHistory(alone + perEpoch)
	require.Greater(t, after.Blocks, before.Blocks)

	refusal, _ := harness.Command(t, "testnet", "--data-dir", c.Dir).CombinedOutput()
	require.Contains(t, string(refusal), "already running")
	harness.OutputOf(t, harness.Command(t, "testnet", "stop", "--data-dir", c.Dir))
	require.NoError(t, c.Wait())
}
