package signing

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Mark is the highest slot that was signed in a layer or an epoch.
type Mark struct {
	Major, Minor uint32
	// Hash is the SigningHash of what was signed. It is zero if that is not known: then nothing may be signed.
	Hash wire.Hash32
}

// AllRounds is the Minor of a Mark that closes slots without stating that they were signed.
const AllRounds = math.MaxUint32

// Verdict is what a record permits in a slot.
type Verdict uint8

// Verdicts.
const (
	// Closed: the slot has passed, or something may have been signed in it.
	Closed Verdict = iota
	// Open: nothing was signed in the slot.
	Open
	// Repeat: the same bytes were signed.
	Repeat
	// Conflict: other bytes were signed.
	Conflict
)

// maxDepth is for how many layers hare may run side by side: mainnet's longest session lasts three.
const maxDepth = 4

// depth returns for how many layers or epochs a kind of slot has marks.
func depth(k SlotKind) int {
	if k == SlotHare || k == SlotCertify {
		return maxDepth
	}
	return 1
}

// marks belong to one kind of slot, the highest first, one for each Major. A slot is open if it is above the
// lowest mark, and above the mark of its own Major.
type marks struct {
	n    uint8
	list [maxDepth]Mark
}

func (m *marks) all() []Mark { return m.list[:m.n] }

func (m *marks) lowest() uint32 {
	if m.n == 0 {
		return 0
	}
	return m.list[m.n-1].Major
}

func (m *marks) check(s Mark) Verdict {
	at := slices.IndexFunc(m.all(), func(k Mark) bool { return k.Major == s.Major })
	switch {
	case s.Major < m.lowest():
		return Closed
	case at < 0 || s.Minor > m.list[at].Minor:
		return Open
	case s.Minor < m.list[at].Minor || wire.IsZero(m.list[at].Hash):
		return Closed
	case s.Hash == m.list[at].Hash:
		return Repeat
	}
	return Conflict
}

// add opens no slot.
func (m *marks) add(s Mark, depth int) {
	at := slices.IndexFunc(m.all(), func(k Mark) bool { return k.Major <= s.Major })
	switch {
	case m.n == 0:
		m.n = 1
		m.list[0] = s
	case at < 0: // below the lowest
	case m.list[at].Major < s.Major:
		copy(m.list[at+1:depth], m.list[at:])
		m.n = min(m.n+1, uint8(depth))
		m.list[at] = s
	case m.list[at].Minor < s.Minor:
		m.list[at] = s
	case m.list[at].Minor == s.Minor && m.list[at].Hash != s.Hash:
		m.list[at].Hash = wire.Hash32{}
	}
}

// merge leaves open only what both have open.
func (m *marks) merge(other *marks, depth int) {
	floor := other.lowest()
	for _, s := range slices.Backward(other.all()) {
		m.add(s, depth)
	}
	for m.n > 1 && m.lowest() < floor {
		m.n--
		m.list[m.n] = Mark{}
	}
}
