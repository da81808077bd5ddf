package p2p

import (
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p-pubsub/timecache"
	"github.com/libp2p/go-libp2p/core/host"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/smeshery/smeshery/pkg/peer"
)

// inspectScores is the time between updates of the metric of scores.
const inspectScores = 10 * time.Second

func (h *Host) gossipOptions() []pubsub.Option {
	c := &h.cfg
	strategy := timecache.Strategy_FirstSeen
	const byLastSeen = 1
	if c.GossipEvictionStrategy == byLastSeen { // a message is known from its last repeat on
		strategy = timecache.Strategy_LastSeen
	}
	options := []pubsub.Option{
		pubsub.WithMessageIdFn(messageID),
		pubsub.WithNoAuthor(),
		pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign),
		pubsub.WithGossipSubProtocols(protocol.ConvertFromStrings(peer.GossipProtocols()),
			pubsub.GossipSubDefaultFeatures),
		pubsub.WithMaxMessageSize(c.MaxMessageSize),
		pubsub.WithMaxControlMessageSize(c.MaxMessageSize), // go-spacemesh knows no lower limit for these
		pubsub.WithPeerOutboundQueueSize(c.OutboundQueue),
		pubsub.WithValidateQueueSize(c.GossipQueue),
		pubsub.WithValidateThrottle(c.libraryThrottle()),
		pubsub.WithSeenMessagesTTL(2 * time.Minute),
		pubsub.WithSeenMessagesStrategy(strategy),
		pubsub.WithFloodPublish(c.Flood),
		pubsub.WithPeerExchange(c.Bootnode),
		pubsub.WithDirectPeers(h.direct),
		pubsub.WithPeerScore(h.scoreParams(), scoreThresholds()),
		pubsub.WithPeerScoreInspect(h.metrics.countScores, inspectScores),
	}
	if h.cfg.Bootnode {
		options = append(options, pubsub.WithGossipSubParams(bootnodeParams()))
	}
	return options
}

// libraryThrottle is the limit at which gossip drops messages, whichever peer sent them. The shares of peers
// are reached before: they are counted with a delay, for which this leaves room.
func (c *Config) libraryThrottle() int { return c.Throttle + c.GossipQueue }

func messageID(m *pb.Message) string {
	id := peer.MessageID(m.GetTopic(), m.Data)
	return string(id[:])
}

// newRouter returns a router with the parameters of an ordinary node. They are set as the
// library's defaults: its option for them requires D_out below D/2, which is 3 here.
func newRouter(h host.Host) *pubsub.GossipSubRouter {
	setDefaults()
	return pubsub.DefaultGossipSubRouter(h)
}

// setDefaults sets those defaults of the library that differ from spec 08 §4.3. A test has all values.
var setDefaults = sync.OnceFunc(func() {
	pubsub.GossipSubDlo = 4
	pubsub.GossipSubDhi = 8
	pubsub.GossipSubDout = 3
	pubsub.GossipSubDlazy = 8
	pubsub.GossipSubGossipFactor = 0.1
	pubsub.GossipSubHistoryLength = 10
	pubsub.GossipSubDirectConnectInitialDelay = 30 * time.Second
	pubsub.GossipSubIWantFollowupTime = 5 * time.Second
})

// bootnodeParams returns the parameters of a bootnode, which has no mesh and sends lists of peers instead.
func bootnodeParams() pubsub.GossipSubParams {
	setDefaults()
	p := pubsub.DefaultGossipSubParams()
	p.D = 0
	p.Dlo = 0
	p.Dhi = 0
	p.Dscore = 0
	p.Dout = 0
	p.Dlazy = 64
	p.GossipFactor = 0.25
	p.PruneBackoff = 5 * time.Minute
	return p
}

// bootnodeScore makes gossip prefer bootnodes and accept peers from them. A bootnode prefers no peers.
const bootnodeScore = 10_000

// scoreParams returns the parameters of spec 08 §4.4. All others have weight 0.
func (h *Host) scoreParams() *pubsub.PeerScoreParams {
	preferred := make(map[libpeer.ID]float64)
	if !h.cfg.Bootnode {
		for _, b := range h.bootnodes {
			preferred[b.ID] = bootnodeScore
		}
	}
	hourly := pubsub.ScoreParameterDecay(time.Hour)
	topic := &pubsub.TopicScoreParams{
		TopicWeight:                    0.1,
		TimeInMeshWeight:               0.00027,
		TimeInMeshQuantum:              time.Second,
		TimeInMeshCap:                  1,
		FirstMessageDeliveriesWeight:   5,
		FirstMessageDeliveriesCap:      100,
		FirstMessageDeliveriesDecay:    hourly,
		InvalidMessageDeliveriesWeight: -1000,
		InvalidMessageDeliveriesDecay:  hourly,
	}
	return &pubsub.PeerScoreParams{
		Topics:                    map[string]*pubsub.TopicScoreParams{peer.TopicATX: topic, peer.TopicProposal: topic},
		AppSpecificScore:          func(id libpeer.ID) float64 { return preferred[id] },
		AppSpecificWeight:         1,
		BehaviourPenaltyWeight:    -10,
		BehaviourPenaltyThreshold: 6,
		BehaviourPenaltyDecay:     hourly,
		DecayInterval:             time.Second,
		DecayToZero:               0.01,
		RetainScore:               6 * time.Hour,
	}
}

func scoreThresholds() *pubsub.PeerScoreThresholds {
	return &pubsub.PeerScoreThresholds{
		GossipThreshold:             -500,
		PublishThreshold:            -1000,
		GraylistThreshold:           -2500,
		AcceptPXThreshold:           1000,
		OpportunisticGraftThreshold: 3.5,
	}
}
