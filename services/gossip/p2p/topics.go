package p2p

import (
	"maps"
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// topicNames returns the topics that a network uses, with their names there (spec 08 §4.2).
func topicNames(n *network.Params) map[contract.GossipTopic]string {
	names := map[contract.GossipTopic]string{
		contract.TopicATX:         peer.TopicATX,
		contract.TopicMalfeasance: peer.TopicMalfeasance,
		contract.TopicProposal:    peer.TopicProposal,
		contract.TopicTransaction: peer.TopicTransaction,
		contract.TopicCertify:     peer.TopicCertify,
	}
	if n.Beacon.RoundsNumber > 0 {
		names[contract.TopicWeakCoin] = peer.TopicWeakCoin
		names[contract.TopicBeaconProposal] = peer.TopicBeaconProposal
		names[contract.TopicBeaconFirstVotes] = peer.TopicBeaconFirstVote
		names[contract.TopicBeaconFollowVotes] = peer.TopicBeaconVote
	}
	if n.Hare3.Enable {
		names[contract.TopicHare3] = n.Hare3.ProtocolName
	}
	if n.Hare4.Enable {
		names[contract.TopicHare4] = n.Hare4.ProtocolName
	}
	return names
}

// onlyTopics ignores subscriptions to other topics, of which a peer could invent any number.
func onlyTopics(names map[contract.GossipTopic]string) pubsub.Option {
	return pubsub.WithSubscriptionFilter(pubsub.NewAllowlistSubscriptionFilter(slices.Collect(maps.Values(names))...))
}
