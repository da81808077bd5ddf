package hare_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Peers would disconnect from the node.
func TestDriver_PublishesNoInvalidSignature(t *testing.T) {
	inBubble(t, network.Standalone(), 1, 2, func(t *testing.T, c *cluster) {
		n := c.nodes[0]
		n.spoiled = n.identities[0].node
		n.start()
		c.run(c.genesis + 1)
		n.kill()
		require.NotEmpty(t, n.published)
		for _, p := range n.published {
			m, err := wire.DecodeHare(p.body, false)
			require.NoError(t, err)
			require.Equal(t, n.identities[1].node, m.Sender)
		}
	})
}
