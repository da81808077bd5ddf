package consensus_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The guard is shown a ballot that was stored before its key arrived, and what gossip brings, but no forgery.
func TestWitness_ShowsMessagesOfLocalIdentities(t *testing.T) {
	needs.Time(t)
	params := network.Fastnet()
	n := newLiveNet(t, params, 0)
	key, genesis := signing.NewKey([32]byte{1}), params.Genesis.ID()
	id := key.NodeID()
	sign := func(r signing.Request) wire.EdSignature {
		signature, err := key.Sign(genesis[:], r)
		require.NoError(t, err)
		return signature
	}
	shown := make(chan wire.EdSignature, 9)
	_, err := bus.Serve(t.Context(), n.connect(contract.ActivationService), contract.Witness(),
		bus.Queue{Length: 8},
		func(_ context.Context, r contract.WitnessRequest) (contract.None, error) {
			for _, m := range r.Messages {
				shown <- m.Signature
			}
			return contract.None{}, nil
		})
	require.NoError(t, err)
	next := func() wire.EdSignature {
		n.await("message for the guard", func() bool { return len(shown) > 0 })
		return <-shown
	}
	leader := n.run("leader")
	n.await("leadership", func() bool { return leader.Ready() == nil })

	ballot := wire.Ballot{InnerBallot: wire.InnerBallot{Layer: 8, AtxID: wire.ATXID{1}}, SmesherID: id}
	ballot.Signature = sign(signing.SignBallot{Meta: wire.BallotMetadata{Layer: 8, MsgHash: ballot.Hash()}})
	n.addATX(activation.ATX{ID: wire.ATXID{1}, Node: id, PublishEpoch: 1})
	n.exec("INSERT INTO consensus.ballots VALUES (8, $1, $2, false, $3)", make([]byte, 20), ballot.AtxID[:],
		codec.MustEncode(&ballot))
	n.exec("INSERT INTO activation.members VALUES ($1, clock.now() + interval '1 hour')", id[:])
	require.Equal(t, ballot.Signature, next())

	gossip := func(topic contract.GossipTopic, body []byte) {
		_, err := bus.Request(t.Context(), n.gossip, contract.GossipIn(topic), contract.PeerMessage{Body: body})
		require.NoError(t, err)
	}
	m := &wire.HareMessage{Sender: id}
	m.Body.Layer = 99
	gossip(contract.TopicHare3, codec.MustEncode(m))
	for m.Body.Layer = 9; m.Body.Eligibility.Count < 2; m.Body.Eligibility.Count++ { // two for one slot
		m.Signature = sign(signing.SignHare{Meta: m.Body.Metadata()})
		gossip(contract.TopicHare3, codec.MustEncode(m))
		require.Equal(t, m.Signature, next())
	}

	p := new(wire.Proposal)
	p.SmesherID, p.Layer = id, 9
	p.Ballot.Signature = sign(signing.SignBallot{Meta: wire.BallotMetadata{Layer: 9, MsgHash: p.Ballot.Hash()}})
	gossip(contract.TopicProposal, codec.MustEncode(p))
	require.Equal(t, p.Ballot.Signature, next())
}
