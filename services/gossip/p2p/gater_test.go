package p2p

import (
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/multiformats/go-multiaddr"
	"github.com/stretchr/testify/require"
)

// Direct peers are dialled in blocked networks, too; a private network has none.
func TestGater_BlockedNetworks(t *testing.T) {
	const direct = "/ip4/198.51.100.1/tcp/1/p2p/12D3KooWPStnitMbLyWAGr32gHmPr538mT658Thp6zTUujZt3LRf"
	for _, private := range []bool{false, true} {
		c := localConfig(t)
		c.PrivateNetwork, c.Direct = private, []string{direct}
		c.IP4Blocklist = []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}
		h := listen(t, c)
		for address, allowed := range map[string]bool{
			"/ip4/198.51.100.9/tcp/1": private, "/ip4/127.0.0.1/tcp/1": true,
		} {
			a := multiaddr.StringCast(address)
			require.Equal(t, allowed, h.gate.InterceptAddrDial("other", a))
			require.True(t, h.gate.InterceptAddrDial(h.direct[0].ID, a))
		}
	}
}

func TestGater_NoDialBeforeThePortsAreOpen(t *testing.T) {
	g := listen(t, localConfig(t)).gate
	synctest.Test(t, func(t *testing.T) {
		g.listening = make(chan struct{})
		allowed := make(chan bool, 1)
		go func() { allowed <- g.InterceptPeerDial("relay") }()
		synctest.Wait()
		require.Empty(t, allowed)
		close(g.listening)
		require.True(t, <-allowed)
	})
}
