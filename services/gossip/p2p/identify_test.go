package p2p

import (
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/services/gossip"
)

// The list is what go-spacemesh offers with a public address and default settings.
func TestIdentify_PublicNode(t *testing.T) {
	expected := strings.Fields(`/floodsub/1.0.0 /ipfs/id/1.0.0 /ipfs/id/push/1.0.0 /ipfs/ping/1.0.0
		/libp2p/autonat/1.0.0 /libp2p/dcutr /meshsub/1.0.0 /meshsub/1.1.0 /meshsub/1.2.0 /peersync/1.0/
		/spacekad/kad/1.0.0 as/1 ax/1 hs/1 ld/1 lp/2 mh/1 ml/1`)

	c := localConfig(t)
	c.DisableDHT, c.Advertise = false, []string{"/ip4/11.0.0.1/tcp/7513"} // it has no peer that would dial it
	serve := make(map[string]gossip.ServeFunc)
	for _, id := range fetch.Protocols() {
		serve[id] = nil
	}
	h := listen(t, c)
	run(t, h, gossip.Handlers{Serve: serve})
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		require.ElementsMatch(t, expected, protocol.ConvertToStrings(h.libp2p.Mux().Protocols()))
	}, patience, tick)
}

// A peer sees the protocols that it would see of a go-spacemesh node.
func TestIdentify_Vectors(t *testing.T) {
	settings := map[string]func(*Config){
		"default tcp":   func(*Config) {},
		"relay enabled": func(c *Config) { c.Relay = true },
		"relay server":  func(c *Config) { c.Relay, c.RelayServer.Enable = true, true },
		"reachability private, holepunching": func(c *Config) {
			c.Relay, c.Reachability = true, "private"
		},
		"force dht server": func(c *Config) { c.ForceDHTServer = true },
		"bootnode":         func(c *Config) { c.Bootnode = true },
		"dht disabled":     func(c *Config) { c.DisableDHT = true },
	}
	vectors.Run(t, "p2p/identify", func(t *testing.T, c struct {
		Name      string   `json:"name"`
		Agent     string   `json:"agent_version"`
		Version   string   `json:"protocol_version"`
		Protocols []string `json:"protocols_sorted"`
		Security  string   `json:"security"`
		Muxer     string   `json:"muxer"`
		Early     bool     `json:"early_muxer_negotiation"`
		Record    bool     `json:"has_signed_peer_record"`
	},
	) {
		config := localConfig(t)
		config.DisableDHT, config.Time.Disable = false, true
		require.Contains(t, settings, c.Name)
		settings[c.Name](&config)
		h := listen(t, config)
		run(t, h, gossip.Handlers{})
		viewer := listen(t, localConfig(t))
		infos, err := addrInfos(h.Addrs())
		require.NoError(t, err)
		if len(infos) == 0 { // a private host advertises no address
			infos = append(infos, h.libp2p.Peerstore().PeerInfo(h.libp2p.ID()))
			infos[0].Addrs = h.libp2p.Network().ListenAddresses()
		}
		identified, err := viewer.libp2p.EventBus().Subscribe(new(event.EvtPeerIdentificationCompleted))
		require.NoError(t, err)
		defer identified.Close()
		require.NoError(t, viewer.libp2p.Connect(t.Context(), infos[0]))
		require.Eventually(t, func() bool { return len(identified.Out()) > 0 }, patience, tick)
		record := (<-identified.Out()).(event.EvtPeerIdentificationCompleted).SignedPeerRecord
		// Unlike go-spacemesh, a private host has a record too, because libp2p advertises its local addresses.
		require.Equal(t, c.Record || config.Reachability == "private", record != nil)
		require.Equal(t, len(h.libp2p.Addrs()) > 0, record != nil, "spec 08 §2.4")

		store, id := viewer.libp2p.Peerstore(), h.libp2p.ID()
		var last []string
		require.Eventually(t, func() bool {
			seen, err := store.GetProtocols(id)
			last = protocol.ConvertToStrings(seen)
			slices.Sort(last)
			return err == nil && slices.Equal(last, c.Protocols)
		}, patience, tick, "expected %v", c.Protocols)
		agent, err := store.Get(id, "AgentVersion")
		require.NoError(t, err)
		require.Equal(t, c.Agent, agent)
		version, err := store.Get(id, "ProtocolVersion")
		require.NoError(t, err)
		require.Equal(t, c.Version, version)
		state := viewer.libp2p.Network().ConnsToPeer(id)[0].ConnState()
		require.Equal(t, c.Security, string(state.Security))
		require.Equal(t, c.Muxer, string(state.StreamMultiplexer))
		require.Equal(t, c.Early, state.UsedEarlyMuxerNegotiation)
	})
}
