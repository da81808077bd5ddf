package topics_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

func TestDue(t *testing.T) {
	const second = time.Second
	n := network.Mainnet()
	n.Hare3.PreroundDelay, n.Hare3.RoundDuration = 25*second, 12*second
	n.Hare4.PreroundDelay, n.Hare4.RoundDuration = 20*second, 10*second
	n.Beacon.ProposalDuration, n.Beacon.FirstVotingRoundDuration = 1000*second, 100*second
	n.Beacon.VotingRoundDuration, n.Beacon.WeakCoinRoundDuration = 10*second, second
	layer := n.FirstLayer(30)
	vote := func(iteration uint8, round wire.HareRound) codec.Serializer {
		return &wire.HareBody{Layer: layer, IterRound: wire.IterRound{Iter: iteration, Round: round}}
	}
	for _, c := range []struct {
		topic   contract.GossipTopic
		message codec.Serializer
		after   time.Duration
		round   string
	}{
		{contract.TopicProposal, &layer, 0, ""},
		{contract.TopicHare3, vote(0, wire.Preround), 25 * second, "preround"},
		{contract.TopicHare3, vote(0, wire.Propose), 49 * second, "propose"},
		{contract.TopicHare4, vote(1, wire.Notify), 150 * second, "notify"},
		{contract.TopicBeaconProposal, &wire.BeaconProposalMessage{EpochID: 30}, 0, ""},
		{contract.TopicBeaconFirstVotes, &wire.FirstVotingMessageBody{EpochID: 30}, 1000 * second, ""},
		{contract.TopicBeaconFollowVotes, &wire.FollowingVotingMessageBody{EpochID: 30, RoundID: 1}, 1100 * second, ""},
		{contract.TopicWeakCoin, &wire.WeakCoinMessage{Epoch: 30, Round: 3}, 1132 * second, ""},
	} {
		at, round := topics.Due(&n, c.topic, codec.MustEncode(c.message))
		require.Equal(t, c.after, at.Sub(n.Clock().Start(layer)), c.topic)
		require.Equal(t, c.round, round)
	}
	at, _ := topics.Due(&n, contract.TopicATX, codec.MustEncode(&layer))
	require.Zero(t, at)
}

// The name of a round becomes a label, so a peer must not be able to invent one.
func FuzzDue(f *testing.F) {
	n := network.Fastnet()
	f.Add([]byte{})
	f.Add([]byte{4, 0, 40})
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, topic := range contract.GossipTopics() {
			_, round := topics.Due(&n, topic, body)
			require.Contains(t, []string{"", "preround", "propose", "commit", "notify"}, round)
		}
	})
}
