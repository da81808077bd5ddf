package proposal

import "github.com/smeshery/smeshery/pkg/wire"

// Draft is the content of a proposal (spec 06 §6.4).
type Draft struct {
	Layer   wire.LayerID
	Atx     wire.ATXID
	Smesher wire.NodeID
	Opinion wire.Opinion
	// Reference is the identity's first ballot of the epoch. In that ballot it is zero,
	// and Epoch is set.
	Reference wire.BallotID
	Epoch     *wire.EpochData
	Slots     []wire.VotingEligibility
	Txs       []wire.TransactionID
	MeshHash  wire.Hash32
}

// Build creates a proposal in two steps, because the proposal's signature covers the
// ballot's: first the ballot is signed, then the proposal.
type Build struct{ proposal wire.Proposal }

// NewBuild starts a proposal with the content of a draft.
func NewBuild(d Draft) *Build {
	b := &Build{}
	p := &b.proposal
	p.Layer = d.Layer
	p.AtxID = d.Atx
	p.OpinionHash = d.Opinion.Hash
	p.RefBallot = d.Reference
	p.EpochData = d.Epoch
	p.SmesherID = d.Smesher
	p.Votes = d.Opinion.Votes
	p.EligibilityProofs = d.Slots
	p.TxIDs = d.Txs
	p.MeshHash = d.MeshHash
	return b
}

// BallotBytes returns the bytes to sign for the ballot.
func (b *Build) BallotBytes() []byte { return b.proposal.Ballot.SignedBytes() }

// SignBallot sets the ballot's signature and returns the bytes to sign for the proposal.
func (b *Build) SignBallot(sig wire.EdSignature) []byte {
	b.proposal.Ballot.Signature = sig
	return b.proposal.SignedBytes()
}

// Sign sets the proposal's signature and returns the complete proposal.
func (b *Build) Sign(sig wire.EdSignature) *wire.Proposal {
	b.proposal.Signature = sig
	return &b.proposal
}
