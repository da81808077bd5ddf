package proposal

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Arrival is a proposal that has passed all checks except those that need its transactions.
type Arrival struct {
	ID       wire.ProposalID
	Proposal *wire.Proposal
	Ballot   Stored
	// Beacon and Slots come from the ballot or from its reference ballot.
	Beacon wire.Beacon
	Slots  uint32
}

// ProposalStore stores proposals of recent layers.
type ProposalStore interface {
	World
	// ProposalKnown reports whether the proposal is already stored.
	ProposalKnown(wire.ProposalID) bool
	// ObtainTxs returns an error unless the transactions are stored. It may fetch them.
	ObtainTxs([]wire.TransactionID) error
	// StoreProposal stores the proposal and links its transactions. It fails with a
	// RuleError if the layer was evicted or the proposal is known.
	StoreProposal(*Arrival) error
}

// Gossip validates and stores a gossiped proposal (spec 06 §7.1).
func (j *Validator) Gossip(s ProposalStore, blob []byte) (*Arrival, error) {
	return j.proposal(s, blob, nil)
}

// Synced validates and stores a proposal that was fetched by its hash; the zero hash
// accepts any proposal. It succeeds for a known proposal.
func (j *Validator) Synced(s ProposalStore, blob []byte, expected wire.Hash32) (*Arrival, error) {
	a, err := j.proposal(s, blob, &expected)
	if rule, ok := RuleOf(err); ok && rule.Rule == RuleKnown {
		return a, nil
	}
	return a, err
}

func (j *Validator) proposal(s ProposalStore, blob []byte, expected *wire.Hash32) (*Arrival, error) {
	p := new(wire.Proposal)
	if err := codec.Decode(blob, p); err != nil {
		return nil, violation(RuleMalformed, validation.Reject, "%v", err)
	}
	if err := j.timely(s, p.Layer); err != nil {
		return nil, err
	}
	signed := p.SignedBytes()
	a := &Arrival{Proposal: p, ID: wire.ProposalID(wire.Sum(signed).Truncate())}
	if !j.Params.Verifier.Verify(signing.Proposal, p.SmesherID, signed, p.Signature) {
		return nil, violation(RuleProposalSignature, validation.Ignore, "smesher %s", p.SmesherID)
	}
	if !j.Params.Verifier.Verify(signing.Ballot, p.SmesherID, p.Ballot.SignedBytes(), p.Ballot.Signature) {
		return nil, violation(RuleBallotSignature, validation.Ignore, "smesher %s", p.SmesherID)
	}
	known := s.ProposalKnown(a.ID)
	wasRequested := expected != nil && !wire.IsZero(*expected)
	if wasRequested && *expected != wire.Pad32(a.ID) {
		return nil, violation(RuleWrongID, validation.Reject, "expected %s, got %s", expected, a.ID)
	}
	if err := j.checkATXField(&p.Ballot); err != nil {
		return nil, err
	}
	if known {
		return a, violation(RuleKnown, validation.Ignore, "proposal %s", a.ID)
	}
	return a, j.contents(s, a)
}

// timely implements rows 2 to 4 of spec 06 §7.1.
func (j *Validator) timely(w World, layer wire.LayerID) error {
	processed, current := w.Layers()
	switch {
	case layer <= j.Params.EffectiveGenesis:
		return violation(RuleBeforeGenesis, validation.Ignore, "layer %d", layer)
	case layer <= processed:
		return violation(RuleLayerProcessed, validation.Ignore, "layer %d, processed %d", layer, processed)
	case layer > current:
		return violation(RuleLayerInFuture, validation.Ignore, "layer %d, current %d", layer, current)
	}
	return nil
}

// contents implements rows 11 to 18 of spec 06 §7.1.
func (j *Validator) contents(s ProposalStore, a *Arrival) error {
	stored, err := j.Ballot(s, &a.Proposal.Ballot)
	rule, ok := RuleOf(err)
	alreadyKnown := ok && rule.Rule == RuleKnown
	if alreadyKnown {
		err = j.checkKnownBallot(s, &a.Proposal.Ballot)
	}
	if err != nil {
		return err
	}
	a.Ballot = stored
	if id, twice := duplicate(a.Proposal.TxIDs); twice {
		return violation(RuleDuplicateTx, validation.Reject, "%s", id)
	}
	if err := s.ObtainTxs(a.Proposal.TxIDs); err != nil {
		if _, ok := RuleOf(err); ok {
			return err
		}
		return &RuleError{Rule: RuleTxsUnavailable, Action: validation.Ignore, Detail: err.Error()}
	}
	if err := a.declare(s); err != nil {
		return err
	}
	if err := s.StoreProposal(a); err != nil {
		return err
	}
	if stored.Malicious {
		return violation(RuleMaliciousBallot, validation.Ignore, "smesher %s", a.Proposal.SmesherID)
	}
	return nil
}

// declare implements row 14. A ballot may inherit through several references, but the ballot of a proposal may not.
func (a *Arrival) declare(w World) error {
	if data := a.Proposal.EpochData; data != nil {
		a.Beacon = data.Beacon
		a.Slots = data.EligibilityCount
		return nil
	}
	ref, ok := w.Reference(a.Proposal.RefBallot)
	switch {
	case !ok:
		return violation(RuleReferenceUnknown, validation.Ignore, "ballot %s", a.Proposal.RefBallot)
	case ref.Inherited:
		return violation(RuleReferenceNotFirst, validation.Ignore, "ballot %s", a.Proposal.RefBallot)
	}
	a.Beacon = ref.Beacon
	a.Slots = ref.Slots
	return nil
}

func duplicate(ids []wire.TransactionID) (wire.TransactionID, bool) {
	seen := make(map[wire.TransactionID]bool, len(ids))
	for _, id := range ids {
		if seen[id] {
			return id, true
		}
		seen[id] = true
	}
	return wire.TransactionID{}, false
}
