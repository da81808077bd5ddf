package topics

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// Names returns the topics that a network uses, with their names there (spec 08 §4.2).
func Names(n *network.Params) map[contract.GossipTopic]string {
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
