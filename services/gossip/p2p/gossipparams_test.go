package p2p

import (
	"math"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// A new version of the library must not change what spec 08 §4.3 sets.
func TestGossipParams_AreThoseOfTheProtocol(t *testing.T) {
	setDefaults()
	p := pubsub.DefaultGossipSubParams()
	p.D, p.Dlo, p.Dhi, p.Dscore, p.Dout, p.Dlazy = 6, 4, 8, 4, 3, 8
	p.GossipFactor, p.GossipRetransmission, p.HistoryLength, p.HistoryGossip = 0.1, 3, 10, 3
	p.HeartbeatInitialDelay, p.HeartbeatInterval, p.FanoutTTL = 100*time.Millisecond, time.Second, time.Minute
	p.PruneBackoff, p.UnsubscribeBackoff, p.PrunePeers = time.Minute, 10*time.Second, 16
	p.Connectors, p.MaxPendingConnections, p.ConnectionTimeout = 8, 128, 30*time.Second
	p.DirectConnectTicks, p.DirectConnectInitialDelay = 300, 30*time.Second
	p.OpportunisticGraftTicks, p.OpportunisticGraftPeers, p.GraftFloodThreshold = 60, 2, 10*time.Second
	p.MaxIHaveLength, p.MaxIHaveMessages, p.IWantFollowupTime = 5000, 10, 5*time.Second
	p.IDontWantMessageThreshold, p.IDontWantMessageTTL, p.MaxIDontWantMessages = 1024, 3, 1000
	require.Equal(t, p, pubsub.DefaultGossipSubParams())
	c := localConfig(t)
	c.Bootnode = true
	run(t, listen(t, c), gossip.Handlers{})
}

func TestScoreParams_PreferBootnodes(t *testing.T) {
	h := &Host{bootnodes: []libpeer.AddrInfo{{ID: "bootnode"}}}
	require.Greater(t, h.scoreParams().AppSpecificScore("bootnode"), scoreThresholds().AcceptPXThreshold)
	require.Zero(t, h.scoreParams().AppSpecificScore("other"))
	h.cfg.Bootnode = true
	require.Zero(t, h.scoreParams().AppSpecificScore("bootnode"))
}

func TestScoreParams_InvalidMessageEndsMeshMembership(t *testing.T) {
	p := new(Host).scoreParams()
	s := p.Topics[peer.TopicATX]
	best := s.TimeInMeshCap*s.TimeInMeshWeight + s.FirstMessageDeliveriesCap*s.FirstMessageDeliveriesWeight
	require.Negative(t, best+s.InvalidMessageDeliveriesWeight)
	require.InDelta(t, 0.01, math.Pow(p.BehaviourPenaltyDecay, 3600), 1e-9)
}
