package proposal

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Validator applies the rules of spec 06 §7 for one network. Its errors are a *RuleError, or
// internal.
type Validator struct{ Params Params }

// SyncedBallot validates and stores a ballot that was fetched by its ID (spec 06 §7.2).
// It succeeds for a known ballot.
func (j *Validator) SyncedBallot(w World, blob []byte, expected wire.BallotID) (Stored, error) {
	b := new(wire.Ballot)
	if err := codec.Decode(blob, b); err != nil {
		return Stored{}, violation(RuleMalformed, validation.Reject, "%v", err)
	}
	if b.Layer <= j.Params.EffectiveGenesis {
		return Stored{}, violation(RuleBeforeGenesis, validation.Reject, "layer %d", b.Layer)
	}
	if !j.Params.Verifier.Verify(signing.Ballot, b.SmesherID, b.SignedBytes(), b.Signature) {
		return Stored{}, violation(RuleBallotSignature, validation.Reject, "smesher %s", b.SmesherID)
	}
	if id := b.ID(); id != expected {
		return Stored{}, violation(RuleWrongID, validation.Reject, "expected %s, got %s", expected, id)
	}
	if err := j.checkATXField(b); err != nil {
		return Stored{}, err
	}
	stored, err := j.Ballot(w, b)
	if rule, ok := RuleOf(err); ok && rule.Rule == RuleKnown {
		return Stored{Known: true}, nil
	}
	return stored, err
}

func (j *Validator) checkATXField(b *wire.Ballot) error {
	if wire.IsZero(b.AtxID) || b.AtxID == j.Params.GoldenATX {
		return violation(RuleNoATX, validation.Reject, "ATX %s", b.AtxID)
	}
	return nil
}

// Ballot validates and stores a ballot whose signature was verified (spec 06 §7.3).
func (j *Validator) Ballot(w World, b *wire.Ballot) (Stored, error) {
	hash := b.Hash()
	id := wire.BallotID(hash.Truncate())
	if w.BallotKnown(id) {
		return Stored{Known: true}, violation(RuleKnown, validation.Ignore, "ballot %s", id)
	}
	valid := &Valid{ID: id, Hash: hash, Ballot: b}
	if err := j.validate(w, valid); err != nil {
		return Stored{}, err
	}
	return w.StoreBallot(valid)
}

// validate implements steps 2 to 6 of spec 06 §7.3. It sets the ballot's ATX, beacon and slots.
func (j *Validator) validate(w World, v *Valid) error {
	b := v.Ballot
	if err := j.checkStrictForm(b); err != nil {
		return err
	}
	setWeight, err := j.integrity(w, b)
	if err != nil {
		return err
	}
	if err := w.Obtain(b); err != nil {
		return missing(err)
	}
	if err := w.DecodeVotes(b); err != nil {
		return served(RuleUndecodableVotes, "%v", err)
	}
	if err := CheckVotes(b.Layer, &b.Votes, j.Params.Hdist, j.Params.MaxExceptions); err != nil {
		return err
	}
	return j.eligibility(w, v, setWeight)
}

// missing returns the rule for an error in fetching dependencies.
func missing(err error) error {
	if _, ok := RuleOf(err); ok {
		return err
	}
	return &RuleError{Rule: RuleDependencyMissing, Action: validation.Ignore, Detail: err.Error()}
}

// integrity implements spec 06 §7.3 step 2. It returns the weight of the ballot's
// active set, or 0 if it is not needed.
func (j *Validator) integrity(w World, b *wire.Ballot) (uint64, error) {
	if !wire.IsZero(b.RefBallot) {
		if b.EpochData != nil {
			return 0, violation(RuleEpochDataTwice, validation.Reject, "reference %s", b.RefBallot)
		}
		return 0, nil
	}
	switch {
	case b.EpochData == nil:
		return 0, violation(RuleNoEpochData, validation.Reject, "")
	case wire.IsZero(b.EpochData.Beacon):
		return 0, violation(RuleZeroBeacon, validation.Reject, "")
	case b.EpochData.EligibilityCount == 0:
		return 0, violation(RuleNoSlots, validation.Reject, "")
	}
	_, current := w.Layers()
	lpe := j.Params.LayersPerEpoch
	if uint64(b.Layer.Epoch(lpe))+1 < uint64(current.Epoch(lpe)) {
		return 0, nil
	}
	weight, err := w.ActiveSetWeight(b)
	if err != nil && !j.toleratesSet(b, err) {
		return 0, missing(err)
	}
	return weight, nil
}

// eligibility implements spec 06 §7.6. It sets the ballot's ATX, beacon and slots.
func (j *Validator) eligibility(w World, v *Valid, setWeight uint64) error {
	b := v.Ballot
	if len(b.EligibilityProofs) == 0 {
		return violation(RuleNoProofs, validation.Reject, "")
	}
	epoch := b.Layer.Epoch(j.Params.LayersPerEpoch)
	atx, ok := w.ATX(epoch, b.AtxID)
	if !ok {
		return violation(RuleATXUnknown, validation.Ignore, "ATX %s in epoch %d", b.AtxID, epoch)
	}
	if err := CheckOwner(b, atx); err != nil {
		return err
	}
	v.ATX = atx
	if err := j.slots(w, v, epoch, setWeight); err != nil {
		return err
	}
	return j.proofs(w, v, epoch)
}

// CheckOwner implements row 3 of spec 06 §7.6.
func CheckOwner(b *wire.Ballot, atx ATX) error {
	if atx.Node != b.SmesherID {
		return violation(RuleForeignATX, validation.Reject, "ATX of %s", atx.Node)
	}
	return nil
}

// CheckFirstProof applies the rules of spec 06 §7.6 to the first proof of a first ballot. They need no active set.
func (j *Validator) CheckFirstProof(w World, b *wire.Ballot) error {
	if len(b.EligibilityProofs) == 0 {
		return violation(RuleNoProofs, validation.Reject, "")
	}
	epoch := b.Layer.Epoch(j.Params.LayersPerEpoch)
	first := *b
	first.EligibilityProofs = b.EligibilityProofs[:1]
	v := &Valid{Ballot: &first, Beacon: b.EpochData.Beacon, Slots: b.EpochData.EligibilityCount}
	v.ATX, _ = w.ATX(epoch, b.AtxID) // without it the proof fails
	return j.proofs(w, v, epoch)
}

// slots sets beacon and slot count (rows 4a to 4c of spec 06 §7.6).
func (j *Validator) slots(w World, v *Valid, epoch wire.EpochID, setWeight uint64) error {
	b := v.Ballot
	lpe := j.Params.LayersPerEpoch
	if b.EpochData == nil {
		return j.referenced(w, v, epoch)
	}
	v.Beacon = b.EpochData.Beacon
	v.Slots = b.EpochData.EligibilityCount
	if _, current := w.Layers(); epoch != current.Epoch(lpe) {
		return nil
	}
	// The verdict below depends on when a ballot arrives, so the strict rules weigh false slots instead (spec 10 §5).
	if j.Params.Strict.InEpoch(epoch) {
		return nil
	}
	minWeight := network.MinWeight(j.Params.MinWeights, epoch)
	expected, err := Slots(v.ATX.Weight, minWeight, setWeight, j.Params.LayerSize, lpe)
	switch {
	case errors.Is(err, ErrZeroTotalWeight):
		return violation(RuleActiveSetWeight, validation.Reject,
			"active set %s has no weight", b.EpochData.ActiveSetHash)
	case err != nil:
		return err
	case v.Slots != expected:
		return violation(RuleSlotCount, validation.Reject, "declares %d slots, has %d", v.Slots, expected)
	}
	return nil
}

func (j *Validator) referenced(w World, v *Valid, epoch wire.EpochID) error {
	b := v.Ballot
	ref, ok := w.Reference(b.RefBallot)
	switch {
	case !ok:
		return violation(RuleReferenceUnknown, validation.Ignore, "ballot %s", b.RefBallot)
	case ref.Atx != b.AtxID || ref.Smesher != b.SmesherID || ref.Epoch != epoch:
		return violation(RuleReferenceMismatch, validation.Reject, "ballot %s", b.RefBallot)
	}
	v.Beacon = ref.Beacon
	v.Slots = ref.Slots
	return nil
}

// proofs implements rows 5 to 8 of spec 06 §7.6.
func (j *Validator) proofs(w World, v *Valid, epoch wire.EpochID) error {
	b := v.Ballot
	for i := range b.EligibilityProofs {
		p := &b.EligibilityProofs[i]
		if p.J >= v.Slots {
			return violation(RuleSlotOutOfRange, validation.Reject, "slot %d of %d", p.J, v.Slots)
		}
		if i > 0 && p.J <= b.EligibilityProofs[i-1].J {
			return violation(RuleSlotOrder, validation.Reject, "slot %d after %d", p.J, b.EligibilityProofs[i-1].J)
		}
		if !w.VerifyVRF(b.SmesherID, SlotMessage(v.Beacon, epoch, v.ATX.Nonce, p.J), &p.Sig) {
			return served(RuleVRF, "slot %d", p.J)
		}
		if j.Params.Strict.InEpoch(epoch) && !vrf.IsCanonical(p.Sig) {
			return violation(RuleVRFVariant, validation.Reject, "slot %d", p.J)
		}
		if layer := vrf.EligibleLayer(p.Sig, epoch, j.Params.LayersPerEpoch); layer != b.Layer {
			return violation(RuleWrongLayer, validation.Reject, "slot %d is in layer %d", p.J, layer)
		}
	}
	return nil
}
