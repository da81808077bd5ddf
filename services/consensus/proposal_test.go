package consensus_test

import (
	"crypto/ed25519"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// remoteProposal is a proposal of another node's identity, with the votes of a local one.
func remoteProposal(n *liveNet, local *wire.Proposal) (*wire.Proposal, wire.EpochActiveSet) {
	var seed [32]byte
	seed[31] = 77
	id := wire.NodeID(ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey))
	epoch := n.params.Epoch(local.Layer)
	atx := wire.ATXID(wire.Sum(id[:]))
	set := wire.EpochActiveSet{Epoch: epoch, Set: []wire.ATXID{atx}}
	slots, err := proposal.Slots(100, 0, 100, n.params.LayerAverageSize, n.params.LayersPerEpoch)
	require.NoError(n.t, err)
	draft := proposal.Draft{
		Layer: local.Layer, Atx: atx, Smesher: id, Opinion: wire.Opinion{Votes: local.Votes, Hash: local.OpinionHash},
		Epoch: &wire.EpochData{ActiveSetHash: set.Hash(), Beacon: local.EpochData.Beacon, EligibilityCount: slots},
	}
	for j := range slots {
		proof := vrf.Prove(seed, proposal.SlotMessage(draft.Epoch.Beacon, epoch, 3, j))
		if vrf.EligibleLayer(proof, epoch, n.params.LayersPerEpoch) == local.Layer {
			draft.Slots = append(draft.Slots, wire.VotingEligibility{J: j, Sig: proof})
		}
	}
	sign := func(domain signing.Domain, body []byte) wire.EdSignature {
		genesis := n.params.Genesis.ID()
		message := append(append(genesis[:], byte(domain)), body...)
		return wire.EdSignature(ed25519.Sign(ed25519.NewKeyFromSeed(seed[:]), message))
	}
	b := proposal.NewBuild(draft)
	body := b.SignBallot(sign(signing.Ballot, b.BallotBytes()))
	return b.Sign(sign(signing.Proposal, body)), set
}

// A proposal whose ATX and active set are missing is ignored while peers have neither,
// and accepted once they are fetched.
func TestProposal_ReportsDependencies(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	n.awaitLeader(p)
	layer := n.genesis + 1
	n.move(n.start(layer), p)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 1 })
	local := new(wire.Proposal)
	n.mu.Lock()
	require.NoError(t, codec.Decode(n.bodies[contract.TopicProposal][0], local))
	n.mu.Unlock()
	remote, set := remoteProposal(n, local)
	body := codec.MustEncode(remote)
	validate := func(body []byte) validation.Result {
		j, err := bus.Request(t.Context(), n.gossip, contract.GossipIn(contract.TopicProposal),
			contract.PeerMessage{Peer: "12D3", Body: body})
		require.NoError(t, err)
		return j
	}
	require.Equal(t, validation.Reject, validate(body[1:]).Action)
	require.Equal(t, []validation.Missing{{Hint: wire.HintATX, Hash: wire.Hash32(remote.AtxID)}},
		validate(body).Missing)
	n.addATX(activation.ATX{
		ID: remote.AtxID, PublishEpoch: 1, Node: remote.SmesherID, Weight: 100, Ticks: 10,
		VRFNonce: 3, Received: time.Now().UnixNano(),
	})
	require.Equal(t, []validation.Missing{{Hint: wire.HintActiveSet, Hash: set.Hash()}}, validate(body).Missing)
	n.storeSet(set.Set)
	j := validate(body)
	require.Equal(t, validation.Accept, j.Action, "%s %s", j.Rule, j.Detail)
	id := remote.Ballot.ID()
	require.True(t, n.query("SELECT FROM consensus.ballots WHERE id = $1", id[:]))
	require.True(t, n.query("SELECT FROM consensus.proposals WHERE blob = $1", body), "for peers")
	again := validate(body)
	require.Equal(t, validation.Ignore, again.Action)
	require.Equal(t, string(proposal.RuleKnown), again.Rule)
	n.move(n.start(layer+wire.LayerID(n.params.Tortoise.Zdist)+1), p)
	n.await("deleted proposals", func() bool {
		return !n.query("SELECT FROM consensus.proposals WHERE blob = $1", body)
	})
	n.end(p)
}

// A proposal that arrives right before its layer waits for it, because the clocks of peers may be
// ahead.
func TestProposal_WaitsForItsLayer(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	n.awaitLeader(p)
	early := new(wire.Proposal)
	early.Layer = n.genesis + 1
	body, rules := codec.MustEncode(early), make(chan string, 1)
	validate := func() {
		j, err := bus.Request(t.Context(), n.gossip, contract.GossipIn(contract.TopicProposal),
			contract.PeerMessage{Peer: "12D3", Body: body})
		rules <- fmt.Sprint(j.Rule, err)
	}
	n.move(n.start(early.Layer).Add(-3*time.Second), p)
	validate()
	require.Equal(t, fmt.Sprint(proposal.RuleLayerInFuture, nil), <-rules)
	n.move(n.start(early.Layer).Add(-time.Second/2), p)
	go validate()
	n.move(n.start(early.Layer), p)
	require.Equal(t, fmt.Sprint(proposal.RuleProposalSignature, nil), <-rules, "it is not signed")
	n.end(p)
}
