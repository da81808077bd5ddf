package simulation

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// faults are the layers in which an identity signs two messages in a slot.
type faults struct {
	from, to wire.LayerID
	inHare   bool // hare messages instead of ballots
	// evidence has the messages that prove it.
	evidence []evidence
}

// evidence are two messages in one slot.
type evidence struct {
	layer wire.LayerID
	both  [2]*message
}

// never is later than all layers.
const never = ^wire.LayerID(0)

// proven returns the layer from which on all nodes know that the identity is malicious; never if no
// two nodes accepted different messages.
func (f *faults) proven() wire.LayerID {
	for _, e := range f.evidence {
		if e.both[0].accepted && e.both[1].accepted {
			return e.layer + 2
		}
	}
	return never
}

func (f faults) in(layer wire.LayerID) bool      { return f.from <= layer && layer < f.to }
func (f faults) hare(layer wire.LayerID) bool    { return f.inHare && f.in(layer) }
func (f faults) ballots(layer wire.LayerID) bool { return !f.inHare && f.in(layer) }

// equivocate publishes a message of a dishonest identity together with a second one for its slot. It
// returns false for all other messages.
func (p *process) equivocate(topic contract.GossipTopic, raw []byte) bool {
	var author *identity
	var second []byte
	switch topic {
	case contract.TopicProposal:
		author, second = p.secondProposal(raw)
	case contract.TopicHare3, contract.TopicHare4:
		author, second = p.secondVote(must(wire.DecodeHare(raw, topic == contract.TopicHare4)))
	}
	if second == nil {
		return false
	}
	both := [2]*message{p.newMessage(topic, raw), p.newMessage(topic, second)}
	if !p.net.divided {
		author.faults.evidence = append(author.faults.evidence, evidence{p.net.calendar.LayerAt(p.now()), both})
	}
	// One goes to half of the nodes, and the other to the rest.
	for i, to := range p.net.nodes {
		p.send(to, both[i%2])
	}
	return true
}

// secondProposal declares the slots again where a proposal refers to the first ballot of the epoch.
func (p *process) secondProposal(raw []byte) (*identity, []byte) {
	var one wire.Proposal
	p.net.check(codec.Decode(raw, &one) == nil, p.node, "proposal is malformed")
	p.net.proposals[wire.CompactProposalID(one.EligibilityProofs[0].Sig[:4])] = one.ID()
	author := p.net.identities[one.SmesherID]
	if !author.faults.ballots(one.Layer) || one.EpochData != nil {
		return nil, nil
	}
	b := proposal.NewBuild(proposal.Draft{
		Layer: one.Layer, Atx: one.AtxID, Smesher: one.SmesherID, Epoch: p.ballot(one.RefBallot).EpochData,
		Opinion: wire.Opinion{Hash: one.OpinionHash, Votes: one.Votes},
		Slots:   one.EligibilityProofs, Txs: one.TxIDs, MeshHash: one.MeshHash,
	})
	body := b.SignBallot(author.forge(signing.RequestOf(signing.Ballot, b.BallotBytes())))
	return author, codec.MustEncode(b.Sign(author.forge(signing.RequestOf(signing.Proposal, body))))
}

// secondVote changes the value of a message of hare.
func (p *process) secondVote(m *wire.HareMessage) (*identity, []byte) {
	author := p.net.identities[m.Sender]
	switch value := &m.Body.Value; {
	case !author.faults.hare(m.Body.Layer):
		return nil, nil
	case value.Reference != nil:
		value.Reference = new(wire.Sum(value.Reference[:]))
	case len(value.Proposals) > 0:
		value.Proposals = value.Proposals[1:]
	case len(value.CompactProposals) > 0:
		return author, p.secondCompact(author, m)
	default:
		return nil, nil
	}
	m.Signature = author.forge(signing.SignHare{Meta: m.Body.Metadata()})
	return author, codec.MustEncode(m)
}

// secondCompact leaves out a proposal of a compact preround message, whose signature is for the full list.
func (p *process) secondCompact(author *identity, m *wire.HareMessage) []byte {
	full, value := m.Body, &m.Body.Value
	value.CompactProposals, full.Value.CompactProposals = value.CompactProposals[1:], nil
	for _, id := range value.CompactProposals {
		full.Value.Proposals = append(full.Value.Proposals, p.net.proposals[id])
	}
	slices.SortFunc(full.Value.Proposals, wire.Compare20)
	m.Signature = author.forge(signing.SignHare{Meta: full.Metadata()})
	return codec.MustEncode(m)
}
