package p2p

import (
	"context"
	"net"
	"testing"

	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
)

// The peer was unavailable for so long that libp2p would not dial it for minutes.
func TestPeers_ConfiguredOnesAreDialledAgain(t *testing.T) {
	for name, configure := range map[string]func(c *Config, addresses []string){
		"direct":   func(c *Config, addresses []string) { c.Direct, c.MinPeers = addresses, 0 },
		"bootnode": func(c *Config, addresses []string) { c.Bootnodes, c.MinPeers = addresses, 1 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			public := localConfig(t)
			_, port, err := net.SplitHostPort(porttest.Reserve(t))
			require.NoError(t, err)
			public.Listen = []string{"/ip4/127.0.0.1/tcp/" + port}
			id, err := PeerID(public.Dir)
			require.NoError(t, err)
			c := localConfig(t)
			configure(&c, []string{public.Listen[0] + "/p2p/" + id})
			private := listen(t, c)
			info, err := addrInfos([]string{public.Listen[0] + "/p2p/" + id})
			require.NoError(t, err)
			run(t, private, gossip.Handlers{})
			for _, start := range []string{"first start", "restart"} {
				t.Run(start, func(t *testing.T) {
					requirePeers(t, private, 0)
					for range 20 {
						private.libp2p.Network().(*swarm.Swarm).Backoff().AddBackoff(info[0].ID, info[0].Addrs[0])
					}
					h := listen(t, public)
					run(t, h, gossip.Handlers{})
					require.Eventually(t, func() bool { return len(private.Peers()) == 1 }, patience, tick)
				})
				require.Eventually(t, func() bool { return len(private.Peers()) == 0 }, patience, tick)
			}
		})
	}
}

// What a private node publishes while its public node restarts is not lost: the caller retries.
func TestPublish_WaitsForADirectPeer(t *testing.T) {
	public := listen(t, localConfig(t))
	c := localConfig(t)
	c.Direct = public.Addrs()
	private := listen(t, c)
	run(t, private, gossip.Handlers{})
	requirePeers(t, private, 0)
	require.ErrorIs(t, private.Publish(contract.TopicATX, []byte("x")), errNoMesh)
	received := make(chan []byte, 1)
	run(t, public, gossip.Handlers{
		Validate: func(_ context.Context, _ string, _ contract.GossipTopic, body []byte) validation.Result {
			received <- body
			return validation.Result{}
		},
	})
	require.Eventually(t, func() bool { return private.Publish(contract.TopicATX, []byte("x")) == nil }, patience, tick)
	require.Equal(t, []byte("x"), <-received)
}

// A private node may be unreachable, so that its public node must accept it.
func TestPeers_DirectOnesAreAcceptedAboveTheLimit(t *testing.T) {
	direct, first, second := listen(t, localConfig(t)), listen(t, localConfig(t)), listen(t, localConfig(t))
	c := localConfig(t)
	c.InboundFraction, c.Direct = 0, []string{"/ip4/127.0.0.1/tcp/1/p2p/" + direct.ID()}
	public := listen(t, c)
	run(t, public, gossip.Handlers{})
	info, err := addrInfos(public.Addrs())
	require.NoError(t, err)
	require.NoError(t, first.libp2p.Connect(t.Context(), info[0]))
	require.Eventually(t, func() bool { return len(public.Peers()) == 1 }, patience, tick)
	_ = second.libp2p.Connect(t.Context(), info[0]) // it may notice only later
	require.NoError(t, direct.libp2p.Connect(t.Context(), info[0]))
	require.Eventually(t, func() bool { return public.connected(direct.libp2p.ID()) }, patience, tick)
	require.False(t, public.connected(second.libp2p.ID()))
}
