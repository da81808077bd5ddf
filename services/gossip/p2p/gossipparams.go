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
	c, params := &h.cfg, peer.NewGossipParams(h.cfg.Bootnode)
	strategy := timecache.Strategy_FirstSeen
	if c.GossipEvictionStrategy == 1 { // a message is known from its last repeat on
		strategy = timecache.Strategy_LastSeen
	}
	options := []pubsub.Option{
		pubsub.WithMessageIdFn(messageID),
		pubsub.WithNoAuthor(),
		pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign),
		pubsub.WithGossipSubProtocols(protocol.ConvertFromStrings(peer.GossipProtocols()),
			pubsub.GossipSubDefaultFeatures),
		pubsub.WithMaxMessageSize(c.MaxMessageSize),
		pubsub.WithPeerOutboundQueueSize(c.OutboundQueue),
		pubsub.WithValidateQueueSize(c.GossipQueue),
		pubsub.WithValidateThrottle(c.libraryThrottle()),
		pubsub.WithSeenMessagesTTL(params.SeenTTL),
		pubsub.WithSeenMessagesStrategy(strategy),
		pubsub.WithFloodPublish(c.Flood),
		pubsub.WithPeerExchange(params.PeerExchange),
		pubsub.WithDirectPeers(h.direct),
		pubsub.WithPeerScore(h.scoreParams()),
		pubsub.WithPeerScoreInspect(h.metrics.countScores, inspectScores),
	}
	if h.cfg.Bootnode {
		options = append(options, pubsub.WithGossipSubParams(gossipParams(params)))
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

// setDefaults sets those defaults of the library that differ from the protocol's.
var setDefaults = sync.OnceFunc(func() {
	p := gossipParams(peer.NewGossipParams(false))
	pubsub.GossipSubDlo = p.Dlo
	pubsub.GossipSubDhi = p.Dhi
	pubsub.GossipSubDout = p.Dout
	pubsub.GossipSubDlazy = p.Dlazy
	pubsub.GossipSubGossipFactor = p.GossipFactor
	pubsub.GossipSubHistoryLength = p.HistoryLength
	pubsub.GossipSubDirectConnectInitialDelay = p.DirectConnectInitialDelay
	pubsub.GossipSubIWantFollowupTime = p.IWantFollowupTime
})

// gossipParams converts all that spec 08 §4.3 sets.
func gossipParams(p peer.GossipParams) pubsub.GossipSubParams {
	out := pubsub.DefaultGossipSubParams()
	out.D, out.Dlo, out.Dhi, out.Dscore, out.Dout, out.Dlazy = p.D, p.DLow, p.DHigh, p.DScore, p.DOut, p.DLazy
	out.GossipFactor, out.GossipRetransmission = p.GossipFactor, p.Retransmission
	out.HistoryLength, out.HistoryGossip = p.HistoryLength, p.HistoryGossip
	out.HeartbeatInitialDelay, out.HeartbeatInterval = p.HeartbeatInitialDelay, p.HeartbeatInterval
	out.FanoutTTL = p.FanoutTTL
	out.PruneBackoff, out.UnsubscribeBackoff = p.PruneBackoff, p.UnsubscribeBackoff
	out.PrunePeers, out.Connectors = p.PrunePeers, p.Connectors
	out.MaxPendingConnections, out.ConnectionTimeout = p.MaxPendingConnections, p.ConnectionTimeout
	out.DirectConnectTicks, out.DirectConnectInitialDelay = uint64(p.DirectConnectTicks), p.DirectConnectInitialDelay
	out.OpportunisticGraftTicks, out.OpportunisticGraftPeers = uint64(p.OpportunisticGraftTicks),
		p.OpportunisticGraftPeers
	out.GraftFloodThreshold = p.GraftFloodThreshold
	out.MaxIHaveLength, out.MaxIHaveMessages = p.MaxIHaveLength, p.MaxIHaveMessages
	out.IWantFollowupTime = p.IWantFollowupTime
	out.IDontWantMessageThreshold, out.IDontWantMessageTTL = p.IDontWantThreshold, p.IDontWantTTL
	out.MaxIDontWantMessages = p.MaxIDontWantMessages
	return out
}

// scoreParams returns the parameters of spec 08 §4.4.
func (h *Host) scoreParams() (*pubsub.PeerScoreParams, *pubsub.PeerScoreThresholds) {
	p := peer.NewScoreParams()
	bootnodes := make(map[libpeer.ID]bool)
	for _, b := range h.bootnodes {
		bootnodes[b.ID] = true
	}
	topics := make(map[string]*pubsub.TopicScoreParams)
	for _, name := range p.Topic.Topics {
		topics[name] = topicScoreParams(p.Topic)
	}
	return &pubsub.PeerScoreParams{
			Topics: topics,
			AppSpecificScore: func(id libpeer.ID) float64 {
				return peer.AppScore(h.cfg.Bootnode, bootnodes[id])
			},
			AppSpecificWeight:         1,
			BehaviourPenaltyWeight:    p.BehaviourWeight,
			BehaviourPenaltyThreshold: p.BehaviourThreshold,
			BehaviourPenaltyDecay:     p.BehaviourDecay,
			DecayInterval:             p.DecayInterval,
			DecayToZero:               p.DecayToZero,
			RetainScore:               p.Retain,
		}, &pubsub.PeerScoreThresholds{
			GossipThreshold:             p.GossipThreshold,
			PublishThreshold:            p.PublishThreshold,
			GraylistThreshold:           p.GraylistThreshold,
			AcceptPXThreshold:           p.AcceptPXThreshold,
			OpportunisticGraftThreshold: p.OpportunisticGraftThreshold,
		}
}

func topicScoreParams(t peer.TopicScore) *pubsub.TopicScoreParams {
	return &pubsub.TopicScoreParams{
		TopicWeight:                    t.Weight,
		TimeInMeshWeight:               t.TimeInMeshWeight,
		TimeInMeshQuantum:              t.TimeInMeshQuantum,
		TimeInMeshCap:                  t.TimeInMeshCap,
		FirstMessageDeliveriesWeight:   t.FirstWeight,
		FirstMessageDeliveriesCap:      t.FirstCap,
		FirstMessageDeliveriesDecay:    t.Decay,
		InvalidMessageDeliveriesWeight: t.InvalidWeight,
		InvalidMessageDeliveriesDecay:  t.InvalidDecay,
	}
}
