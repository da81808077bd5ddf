package atx

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Process validates an ATX (spec 04 §8–§10, §13–§16). current is the current epoch. The
// caller must not process two messages with the same ID concurrently.
//
// If Missing is set in the outcome, the caller fetches these objects and calls Process
// again. The ATX is ignored if they cannot be fetched.
func (r *Rules) Process(m *Message, src Source, current wire.EpochID, s State, proofs Proofs) Outcome {
	if src.Sync && wire.Hash32(m.ID) != src.Expected {
		return refused(violation(RuleWrongHash, "%v, not %v", m.ID, src.Expected))
	}
	if err := r.admit(m, s); err != nil {
		return known(m, src, err)
	}
	if err := r.wellFormed(m, current, proofs); err != nil {
		return refused(err)
	}
	missing, err := r.MissingOf(m, s)
	if err != nil {
		return refused(err)
	}
	if !missing.Empty() {
		return Outcome{Err: ErrMissing, Missing: missing}
	}
	if m.V1 != nil {
		return r.finishV1(m, src, s, proofs)
	}
	return r.finishV2(m, s, proofs)
}

// admit checks the signature and whether the ATX is stored, in the order of the
// version: only version 1 checks the signature of stored ATXs.
func (r *Rules) admit(m *Message, s Reader) error {
	if m.V1 != nil {
		if err := m.checkSignature(r.Verifier); err != nil {
			return err
		}
	}
	_, stored, err := s.ATX(m.ID)
	if err != nil {
		return failed("read atx", err)
	}
	if stored {
		return ErrKnown
	}
	return m.checkSignature(r.Verifier)
}

// wellFormed runs the checks that need no other ATX, once.
func (r *Rules) wellFormed(m *Message, current wire.EpochID, proofs Proofs) error {
	if m.stage == wellFormed {
		return nil
	}
	m.weak = r.Params.hasWeakPost(m)
	if m.weak && r.Params.Strict.InEpoch(m.PublishEpoch()) {
		return violation(RuleWeakPost, "%s", post.Weakness)
	}
	var err error
	if m.V1 != nil {
		err = r.syntaxV1(m.V1, current, proofs)
	} else {
		err = r.syntaxV2(m.V2, current, proofs)
	}
	if err == nil {
		m.stage = wellFormed
	}
	return err
}

func (r *Rules) finishV1(m *Message, src Source, s State, proofs Proofs) Outcome {
	row, err := r.contextV1(m, s, proofs)
	if bad, ok := errors.AsType[*badIndexError](err); ok {
		return r.reportMalfeasance(m, bad.index, src, s)
	}
	if err != nil {
		return refused(err)
	}
	proof, err := r.detectV1(m, s)
	if err != nil {
		return refused(err)
	}
	out := Outcome{Action: validation.Accept, Effects: &Effects{
		Row: &row, Blob: m.Blob, Version: m.Version(), Weak: m.weak,
		Posts: []Post{{NodeID: row.NodeID, Previous: m.V1.PrevATXID, Units: m.V1.NumUnits}},
	}}
	if proof != nil {
		out.Effects.Proof = newProof(proof, !src.Sync)
		out.settleMalicious(src)
	}
	return out
}

// reportMalfeasance creates a proof for an invalid PoST index; the ATX is not stored (spec 04
// §9.12).
func (r *Rules) reportMalfeasance(m *Message, index uint32, src Source, s State) Outcome {
	known, err := s.Malicious(m.NodeID())
	if err != nil {
		return refused(failed("read malicious", err))
	}
	if known {
		return refused(violation(RuleIndexOfMalicious, "index %d", index))
	}
	proof := r.proofFor(m, wire.InvalidPostIndex, &wire.InvalidPostIndexProof{Atx: *m.V1, InvalidIdx: index})
	out := Outcome{Action: validation.Accept, Effects: &Effects{Proof: newProof(proof, !src.Sync)}}
	out.settleMalicious(src)
	return out
}

// settleMalicious ignores a gossiped ATX, because its malfeasance proof is gossiped
// instead; a fetched one is accepted.
func (o *Outcome) settleMalicious(src Source) {
	if !src.Sync {
		o.Action = validation.Ignore
		o.Err = ErrMalicious
	}
}

func (r *Rules) finishV2(m *Message, s State, proofs Proofs) Outcome {
	result, err := r.contextV2(m, s, proofs)
	if err != nil {
		return refused(err)
	}
	effects := &Effects{Row: &result.row, Blob: m.Blob, Version: m.Version(), Weak: m.weak, Posts: result.posts}
	if len(result.spouses) > 0 {
		if effects.Marriage, err = Marry(s, m, result.spouses); err != nil {
			return refused(err)
		}
	}
	effects.CacheMalicious, err = detectV2(m, result.posts, effects.Marriage, s)
	if err != nil {
		return refused(err)
	}
	return Outcome{Action: validation.Accept, Effects: effects}
}

// known returns the outcome for a stored ATX or for another error.
func known(m *Message, src Source, err error) Outcome {
	switch {
	case !errors.Is(err, ErrKnown):
		return refused(err)
	case src.Sync, src.Local, m.V2 != nil:
		return Outcome{Action: validation.Accept}
	}
	return Outcome{Action: validation.Ignore, Err: err}
}

// refused returns Reject only for a broken rule. Conflicts that cannot be proven, and
// evidence against local identities, are ignored; any other error is internal.
func refused(err error) Outcome {
	switch {
	case RuleOf(err) != "":
		return Outcome{Action: validation.Reject, Err: err}
	case errors.Is(err, ErrNoEvidence),
		errors.Is(err, ErrLocalDoublePublish), errors.Is(err, ErrLocalWrongPrevious):
		return Outcome{Action: validation.Ignore, Err: err}
	}
	return Outcome{Err: err}
}

// DecodeFailed returns the outcome for an error of Decode.
func DecodeFailed(err error) Outcome { return refused(err) }
