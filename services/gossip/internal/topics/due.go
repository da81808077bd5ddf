package topics

import (
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Due returns the start of the layer, the round or the phase to which a valid message belongs, and for hare the name
// of the round. It returns the zero time for a message that has none. It decodes only the first fields.
func Due(n *network.Params, topic contract.GossipTopic, body []byte) (at time.Time, round string) {
	switch topic {
	case contract.TopicProposal:
		var layer wire.LayerID
		if _, err := codec.DecodePrefix(body, &layer); err == nil {
			return n.Clock().Start(layer), ""
		}
	case contract.TopicHare3:
		return hareDue(n, n.Hare3, body)
	case contract.TopicHare4:
		return hareDue(n, n.Hare4, body)
	case contract.TopicBeaconProposal, contract.TopicBeaconFirstVotes, contract.TopicBeaconFollowVotes,
		contract.TopicWeakCoin:
		return beaconDue(n, topic, body), ""
	default: // the other messages can come at any time
	}
	return time.Time{}, ""
}

var hareRounds = map[wire.HareRound]string{
	wire.Preround: "preround", wire.Propose: "propose", wire.Commit: "commit", wire.Notify: "notify",
}

func hareDue(n *network.Params, params network.HareParams, body []byte) (time.Time, string) {
	var layer wire.LayerID
	var at wire.IterRound
	if _, err := codec.DecodeSlice(body, func(c *codec.Coder) {
		layer.Serialize(c)
		at.Serialize(c)
	}); err != nil || hareRounds[at.Round] == "" {
		return time.Time{}, ""
	}
	return n.Clock().Start(layer).Add(hare.Params{HareParams: params}.RoundStart(at)), hareRounds[at.Round]
}

// beaconDue returns the start of the phase to which a message of the beacon protocol belongs (spec 05 §12).
func beaconDue(n *network.Params, topic contract.GossipTopic, body []byte) time.Time {
	var epoch wire.EpochID
	var round uint32
	if _, err := codec.DecodeSlice(body, func(c *codec.Coder) {
		epoch.Serialize(c)
		if topic == contract.TopicBeaconFollowVotes || topic == contract.TopicWeakCoin {
			c.Compact32(&round)
		}
	}); err != nil {
		return time.Time{}
	}
	b := &n.Beacon
	start := n.Clock().Start(n.FirstLayer(epoch))
	votes := start.Add(b.ProposalDuration + b.FirstVotingRoundDuration +
		(time.Duration(round)-1)*(b.VotingRoundDuration+b.WeakCoinRoundDuration))
	switch topic {
	case contract.TopicBeaconFirstVotes:
		return start.Add(b.ProposalDuration)
	case contract.TopicBeaconFollowVotes:
		return votes
	case contract.TopicWeakCoin:
		return votes.Add(b.VotingRoundDuration)
	default:
		return start
	}
}
