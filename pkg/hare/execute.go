package hare

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Output is the result of executing a round.
type Output struct {
	At wire.IterRound
	// Value is the value that identities with seats in the round send; nil if they send nothing.
	Value *wire.HareValue
	Coin  *bool
	// Result is the agreed list; nil if there is none yet.
	Result     []wire.ProposalID
	Terminated bool
}

// Execute executes the round At and advances to the next (spec 05 §5.6).
func (p *Protocol) Execute() Output {
	out := Output{At: p.at}
	switch iter := p.at.Iter; p.at.Round {
	case wire.Preround:
		out.Value = &wire.HareValue{Proposals: p.initial}
	case wire.Hardlock:
		p.hardlock(iter-1, &out)
	case wire.Softlock:
		if iter > 0 && !p.hardLocked {
			p.locked, _ = p.pick(wire.IterRound{Iter: iter - 1, Round: wire.Commit}, 3)
		}
	case wire.Propose:
		out.Value = &wire.HareValue{Proposals: p.propose(iter)}
	case wire.Commit:
		out.Value = referring(p.commit(iter))
	case wire.Notify:
		ref := p.result
		if ref == nil {
			ref, _ = p.pick(wire.IterRound{Iter: iter, Round: wire.Commit}, 5)
		}
		out.Value = referring(ref)
	case wire.Wait1, wire.Wait2: // these rounds only wait for messages
	}
	coinIsPending := p.coin != nil && !p.coinOut
	if p.at.Round >= wire.Softlock && coinIsPending {
		p.coinOut = true
		out.Coin = new(vrf.LSB(*p.coin) == 1)
	}
	p.at = next(p.at)
	return out
}

func referring(ref *wire.Hash32) *wire.HareValue {
	if ref == nil {
		return nil
	}
	return &wire.HareValue{Reference: ref}
}

func (p *Protocol) hardlock(before uint8, out *Output) {
	out.Terminated = p.result != nil
	ref, list := p.pick(wire.IterRound{Iter: before, Round: wire.Notify}, 5)
	if ref != nil && p.result == nil {
		p.result = ref
		// A result must not be nil, not even an empty one.
		out.Result = append(make([]wire.ProposalID, 0, len(list)), list...)
	}
	p.locked, _ = p.pick(wire.IterRound{Iter: before, Round: wire.Commit}, 4)
	p.hardLocked = p.locked != nil
}

func (p *Protocol) propose(iter uint8) []wire.ProposalID {
	if iter > 0 {
		if ref, list := p.pick(wire.IterRound{Iter: iter - 1, Round: wire.Commit}, 2); ref != nil {
			return list
		}
	}
	return p.proposals(4).list()
}

// commit returns the reference to commit to, or nil.
func (p *Protocol) commit(iter uint8) *wire.Hash32 {
	casts := p.gradecast(iter)
	s2 := p.proposals(2)
	for _, c := range casts {
		if s2.covers(c.entry.list) {
			p.valid[c.reference()] = c.entry.list
		}
	}
	if p.hardLocked {
		return p.locked
	}
	s3 := p.proposals(3)
	s5 := p.proposals(5)
	// In the first iteration this wraps to 255, as in the whole network.
	before := p.references(wire.IterRound{Iter: iter - 1, Round: wire.Commit}, 1)
	for _, c := range casts {
		list := c.entry.list
		ref := c.reference()
		_, valid := p.valid[ref]
		isComplete := s5.within(list) || s3.overflows(list)
		acceptable := valid && c.grade == 2 && s3.covers(list) && (isComplete || slices.Contains(before, ref))
		lockAllows := p.locked == nil || *p.locked == ref
		if acceptable && lockAllows {
			return &ref
		}
	}
	return nil
}
