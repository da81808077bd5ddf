package gossip

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
)

// announcing is a network whose peers only announce rules.
type announcing struct {
	NoPeers
	peers []contract.HostPeer
}

func (a announcing) Describe() contract.HostReply { return contract.HostReply{Peers: a.peers} }

func TestLackedSwitch_OutlastsTheLossOfAllPeers(t *testing.T) {
	s := new(Service)
	lackedWith := func(peers ...contract.HostPeer) network.RuleSwitch {
		s.deps.Network = announcing{peers: peers}
		return s.lackedSwitch()
	}
	outdated := contract.HostPeer{Connections: []contract.HostConnection{{Outbound: true}}}
	updated := contract.HostPeer{Rules: "smeshery-rules/1 5:1"}
	require.Zero(t, lackedWith(outdated, updated, updated))

	updated.Tags = []string{contract.PeerBootnode}
	expected := network.RuleSwitch{Epoch: 5, Version: network.StrictRules}
	require.Equal(t, expected, lackedWith(outdated, updated))
	require.Equal(t, expected, lackedWith())
	require.Zero(t, lackedWith(outdated))
}
