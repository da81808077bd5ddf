package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

// EpochData has the values that the first ballot of an identity in an epoch declares.
type EpochData struct {
	ActiveSet wire.Hash32
	Beacon    wire.Beacon
	// Slots is the eligibility count.
	Slots uint32
}

// Ballot has the values of a ballot that counting needs. Its signature must be verified.
type Ballot struct {
	ID      wire.BallotID
	Smesher wire.NodeID
	Layer   wire.LayerID
	ATX     wire.ATXID
	// Opinion is the signed opinion hash. Under the strict rules, the number of proofs is bound into it.
	Opinion wire.Hash32
	// Proofs is the number of eligibility proofs.
	Proofs int
	// EpochData is set only in the first ballot; the others have its ID in Ref.
	EpochData *EpochData
	Ref       wire.BallotID
	Votes     wire.Votes
	// Malicious: the identity is known to be malicious when the ballot arrives.
	Malicious bool
	// inherited: Restore has set EpochData to the data of the reference.
	inherited bool
	// atx is known if Restore has looked it up already.
	atx atxValues
}

// atxValues are what a ballot gets from its ATX.
type atxValues struct {
	weight, height uint64
	known          bool
}

func (t *Tortoise) atxValuesOf(b *Ballot) atxValues {
	if b.atx.known {
		return b.atx
	}
	atx, known := t.index.ATX(t.epochOf(b.Layer), b.ATX)
	return atxValues{weight: atx.Weight, height: atx.Height, known: known}
}

// BallotOf returns the values of a message.
func BallotOf(b *wire.Ballot) Ballot { return BallotWithID(b, b.ID()) }

// BallotWithID is BallotOf for a message whose ID is known.
func BallotWithID(b *wire.Ballot, id wire.BallotID) Ballot {
	out := Ballot{
		ID: id, Smesher: b.SmesherID, Layer: b.Layer, ATX: b.AtxID, Opinion: b.OpinionHash,
		Proofs: len(b.EligibilityProofs), Ref: b.RefBallot, Votes: b.Votes,
	}
	if d := b.EpochData; d != nil {
		out.EpochData = &EpochData{ActiveSet: d.ActiveSetHash, Beacon: d.Beacon, Slots: d.EligibilityCount}
	}
	return out
}

// Reference has the values of a first ballot that are used to validate ballots that
// refer to it (spec 06 §7.6).
type Reference struct {
	Layer   wire.LayerID
	Smesher wire.NodeID
	ATX     wire.ATXID
	Beacon  wire.Beacon
	Slots   uint32
	// Inherited: the ballot has no epoch data itself.
	Inherited bool
}

// Knows reports whether a ballot is in the state.
func (t *Tortoise) Knows(id wire.BallotID) bool {
	l, _ := t.find(&id)
	return l != nil
}

// Reference returns the values that a known ballot declares or inherits; ok is false for an unknown
// ballot.
func (t *Tortoise) Reference(id wire.BallotID) (Reference, bool) { return (&Trial{t: t}).Reference(id) }

// Reference is Tortoise.Reference with the added ballots.
func (r *Trial) Reference(id wire.BallotID) (Reference, bool) {
	b, ok := r.ballot(&id)
	if !ok {
		return Reference{}, false
	}
	// A ballot is valid only with an ATX of its own identity, so that it need not store both.
	atx, _ := r.t.index.ATX(r.t.epochOf(b.layer), b.atx)
	return Reference{
		Layer: b.layer, Smesher: atx.Node, ATX: b.atx, Beacon: b.beacon, Slots: b.slots, Inherited: b.inherited,
	}, true
}

// Decoded is a ballot with decoded votes that is not stored yet. It can be stored only
// in the Tortoise that decoded it.
type Decoded struct {
	ballot ballot
	// votes is nil if the ballot shares a known opinion.
	votes *decoded
	known bool
}

// The memory for each layer that an opinion rewrites, and for each block that it supports there and may have invented.
const layerBytes, supportBytes = 9, 128

// Size returns about how many bytes the votes need in the Tortoise. It is 0 if another ballot has the same opinion.
func (d *Decoded) Size() int {
	if d.votes == nil {
		return 0
	}
	return len(d.votes.votes)*layerBytes + d.votes.supports*supportBytes
}

// Decode decodes the votes of a ballot and compares them with the signed opinion (spec
// 06 §9.5). It does not change the state. All errors are a *RuleError.
func (t *Tortoise) Decode(b *Ballot) (*Decoded, error) { return (&Trial{t: t}).Decode(b) }

// Decode is Tortoise.Decode with the added ballots.
func (r *Trial) Decode(b *Ballot) (*Decoded, error) {
	d := new(Decoded)
	if err := r.decode(b, d); err != nil {
		return nil, err
	}
	return d, nil
}

func (r *Trial) decode(b *Ballot, d *Decoded) (err error) {
	t := r.t
	if b.Layer <= t.evicted {
		return violation(RuleCannotDecode, "layer %d is evicted", b.Layer)
	}
	if d.ballot, d.known = r.ballot(&b.ID); d.known {
		if d.ballot.opinion.hash != t.opinionOf(b) {
			return violation(RuleOpinionMismatch, "ballot %s is known with another", b.ID)
		}
		return nil
	}
	base, baseErr := r.base(b)
	if baseErr != nil && base == nil {
		return baseErr
	}
	fresh := &d.ballot
	if err := r.reference(b, fresh); err != nil {
		return err
	}
	malicious := b.Malicious || t.IsMalicious(b.Smesher)
	fresh.id = b.ID
	fresh.layer = b.Layer
	fresh.proofs = uint32(b.Proofs)
	fresh.weightless = malicious
	fresh.malicious = malicious
	if _, fits := fresh.checkedWeight(); !fits {
		return violation(RuleWeightOverflow, "%d proofs of %d/%d", b.Proofs, fresh.atxWeight, fresh.slots)
	}
	if baseErr != nil && !t.recovering {
		return baseErr
	}
	if fresh.opinion = r.opinion(b.Layer, t.opinionOf(b)); fresh.opinion == nil {
		d.votes, err = t.decodeChecked(b, base)
	}
	return err
}

// decodeChecked decodes votes and compares the opinion. Ballots from the local database
// are trusted.
func (t *Tortoise) decodeChecked(b *Ballot, base *opinion) (*decoded, error) {
	if t.recovering {
		votes, err := t.decodeStored(b, base)
		if err == nil {
			votes.hash = t.opinionOf(b)
		}
		return votes, err
	}
	votes, err := t.decodeVotes(base, &b.Votes, b.Layer, t.evicted+1)
	if err != nil {
		return nil, err
	}
	if votes.from <= t.evicted {
		return nil, violation(RuleOutsideWindow, "layer %d, evicted %d", votes.from, t.evicted)
	}
	if votes.hash != t.opinionOf(b) {
		return nil, violation(RuleOpinionMismatch, "ballot %s: %s, signed %s", b.ID, votes.hash, t.opinionOf(b))
	}
	return votes, nil
}

// base returns the opinion of the base ballot. For an unknown base it returns an error
// and an empty opinion, with which a recovery continues.
func (r *Trial) base(b *Ballot) (*opinion, error) {
	t := r.t
	var missing error
	var base *opinion
	switch known, ok := r.ballot(&b.Votes.Base); {
	case b.Votes.Base == wire.BallotID{}:
		base = emptyOpinion(t.params.EffectiveGenesis)
	case ok:
		base = known.opinion
	default:
		base = emptyOpinion(t.evicted)
		missing = violation(RuleBaseMissing, "%s", b.Votes.Base)
	}
	if base.end >= b.Layer {
		return nil, violation(RuleBaseNotEarlier, "base in layer %d, ballot in %d", base.end, b.Layer)
	}
	return base, missing
}

// emptyOpinion returns the opinion of a ballot without votes.
func emptyOpinion(end wire.LayerID) *opinion {
	return &opinion{chain: chain{end: end}, abstainLow: 1}
}

// reference sets the values that a ballot declares or inherits.
func (r *Trial) reference(b *Ballot, fresh *ballot) error {
	if b.EpochData == nil {
		ref, ok := r.ballot(&b.Ref)
		if !ok {
			return violation(RuleCannotDecode, "reference ballot %s is unknown", b.Ref)
		}
		fresh.atx = ref.atx
		fresh.atxWeight = ref.atxWeight
		fresh.height = ref.height
		fresh.beacon = ref.beacon
		fresh.slots = ref.slots
		fresh.inherited = true
		return nil
	}
	if b.EpochData.Slots == 0 {
		return violation(RuleNoEligibility, "ballot %s", b.ID)
	}
	atx := r.t.atxValuesOf(b)
	if !atx.known {
		return violation(RuleATXMissing, "%s in epoch %d", b.ATX, r.t.epochOf(b.Layer))
	}
	fresh.atx = b.ATX
	fresh.atxWeight = atx.weight
	fresh.height = atx.height
	fresh.beacon = b.EpochData.Beacon
	fresh.slots = b.EpochData.Slots
	fresh.inherited = b.inherited
	return nil
}
