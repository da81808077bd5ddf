package p2p

import (
	"fmt"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/multiformats/go-multiaddr"
	"github.com/stretchr/testify/require"
)

// HighPeers is the limit of incoming connections; with AutoScale, the machine's memory raises it.
func TestResourceManager_Scales(t *testing.T) {
	const high, enough = 10, 11
	for scale, want := range map[bool]int{false: high, true: enough} {
		c := localConfig(t)
		c.HighPeers, c.DisableResourceManager, c.AutoScale = high, false, scale
		m, err := c.resourceManager()
		require.NoError(t, err)
		opened := 0
		for ; opened < enough; opened++ {
			if _, err := m.OpenConnection(network.DirInbound, true,
				multiaddr.StringCast(fmt.Sprintf("/ip4/1.2.3.%d/tcp/1", opened))); err != nil {
				break
			}
		}
		require.Equal(t, want, opened, "scaled: %t", scale)
		require.NoError(t, m.Close())
	}
}
