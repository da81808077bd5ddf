package signing

import (
	"iter"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Record is all that a node must keep of an identity so that it is never cancelled: its highest slots, its
// last ATX, and why it signs or not. Its size does not grow with time. The zero Record stands for an unknown key.
//
// A node stores each Record in two places. Merge of the two is as good as the newer one, in any order and however
// often it is repeated, so either may be lost or set back. Records are comparable.
type Record struct {
	Reason Reason
	// Since orders the changes of Reason. It is their time in microseconds since 1970, but only grows.
	Since int64
	kinds [SlotMarriage]marks // of the guarded kinds, from SlotATX on
	// closedATXs closes epochs after the epoch of the last ATX. It is apart from the mark of that ATX, which must
	// remain.
	closedATXs marks
}

// Generated returns the record of a key that has just been generated. No other record has its Since, by which the
// inventory of PoST data recognizes a key that has never worked elsewhere.
func Generated() Record { return Record{Reason: Guarded, Since: 1} }

// State returns the identity's signing state.
func (r *Record) State() State { return r.Reason.State() }

// Enter changes the reason at a time in microseconds since 1970. Malicious is final.
func (r *Record) Enter(reason Reason, now int64) {
	if r.Reason != Malicious && r.Reason != reason {
		r.Reason = reason
		r.Since = max(now, r.Since+1)
	}
}

// Check returns what the marks permit in a guarded slot, whatever the state is.
func (r *Record) Check(s Slot, hash wire.Hash32) Verdict {
	if s.Kind == SlotATX && r.closedATXs.check(Mark{Major: s.Major}) == Closed {
		return Closed
	}
	return r.kinds[s.Kind-1].check(markOf(s, hash))
}

// markOf ignores the round of an ATX, which has none.
func markOf(s Slot, hash wire.Hash32) Mark {
	if s.Kind == SlotATX && s.Minor != AllRounds {
		s.Minor = 0
	}
	return Mark{s.Major, s.Minor, hash}
}

// Add records a signature in a guarded slot. The hash is zero if the signed bytes are not known.
func (r *Record) Add(s Slot, hash wire.Hash32) {
	r.marksOf(s.Kind, s.Minor).add(markOf(s, hash), depth(s.Kind))
	r.normalize()
}

func (r *Record) marksOf(kind SlotKind, minor uint32) *marks {
	if kind == SlotATX && minor == AllRounds {
		return &r.closedATXs
	}
	return &r.kinds[kind-1]
}

// normalize drops closed epochs that the last ATX has reached. If its own epoch was closed, another ATX may have been
// signed in it, so its bytes count as unknown, and are not signed again.
func (r *Record) normalize() {
	last, signed := r.LastATX()
	if !signed || r.closedATXs.n == 0 {
		return
	}
	if r.closedATXs.lowest() >= uint32(last) {
		r.kinds[SlotATX-1].list[0].Hash = wire.Hash32{}
	}
	if r.closedATXs.lowest() <= uint32(last) {
		r.closedATXs = marks{}
	}
}

// Close closes all slots of a guarded kind up to and including a layer or an epoch.
func (r *Record) Close(kind SlotKind, through uint32) {
	r.marksOf(kind, AllRounds).merge(&marks{1, [maxDepth]Mark{{Major: through, Minor: AllRounds}}}, depth(kind))
	r.normalize()
}

// CloseVotes closes the slots of all messages up to the end of a layer of an epoch, except the slots of ATXs: an ATX
// is worth an epoch, and the peers know whether there is one.
func (r *Record) CloseVotes(layer wire.LayerID, epoch wire.EpochID) {
	for _, kind := range [...]SlotKind{SlotProposal, SlotBallot, SlotHare, SlotCertify} {
		r.Close(kind, uint32(layer))
	}
	r.Close(SlotBeaconFirst, uint32(epoch))
	r.Close(SlotBeaconFollowup, uint32(epoch))
}

// Merge adds what another record of the identity knows.
func (r *Record) Merge(other *Record) {
	if slices.Compare(other.rank(), r.rank()) > 0 {
		r.Reason = other.Reason
		r.Since = other.Since
	}
	for i := range r.kinds {
		r.kinds[i].merge(&other.kinds[i], depth(SlotKind(i+1)))
	}
	r.closedATXs.merge(&other.closedATXs, 1)
	r.normalize()
}

func (r *Record) rank() []int64 {
	final := int64(0)
	if r.Reason == Malicious {
		final = 1
	}
	return []int64{final, r.Since, int64(r.Reason)}
}

// Explains reports whether a signature may be one that the record knows of. The hash is zero if the signed bytes
// are not known.
func (r *Record) Explains(s Slot, hash wire.Hash32) bool {
	verdict := r.Check(s, hash)
	return verdict != Open && (verdict != Conflict || wire.IsZero(hash))
}

// Marks returns the recorded slots with their hashes, the slots of a kind in ascending order. Add of all of them, in
// that order, gives a record with the same marks.
func (r *Record) Marks() iter.Seq2[Slot, wire.Hash32] {
	return func(yield func(Slot, wire.Hash32) bool) {
		for i := range r.kinds {
			for _, m := range slices.Backward(r.kinds[i].all()) {
				if !yield(Slot{SlotKind(i + 1), m.Major, m.Minor}, m.Hash) {
					return
				}
			}
		}
		if closed := r.closedATXs.all(); len(closed) > 0 {
			yield(Slot{SlotATX, closed[0].Major, AllRounds}, closed[0].Hash)
		}
	}
}

// SameMarks reports whether two records differ at most in their reasons.
func (r *Record) SameMarks(other *Record) bool {
	return r.kinds == other.kinds && r.closedATXs == other.closedATXs
}

// Unexplained returns a signature that r knows of and other does not.
func (r *Record) Unexplained(other *Record) (Slot, bool) {
	for slot, hash := range r.Marks() {
		if slot.Minor != AllRounds && !other.Explains(slot, hash) {
			return slot, true
		}
	}
	return Slot{}, false
}
