package proposal

import (
	"cmp"
	"fmt"
	"iter"
	"time"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Grade is the grade of an ATX by its timeliness (spec 06 §5.1).
type Grade uint8

// Grades, worst first.
const (
	Evil Grade = iota
	Acceptable
	Good
)

func (g Grade) String() string { return [...]string{"evil", "acceptable", "good"}[min(g, Good)] }

// GradeATX returns the grade of an ATX. received is the time at which it was received,
// start the start of the epoch, proof the time of a malfeasance proof for its identity
// (0 is never), all in nanoseconds since 1970; delay is the network's grade delay.
func GradeATX(received, start, proof int64, delay time.Duration) Grade {
	d := int64(delay)
	switch {
	case received < start-4*d && (proof == 0 || proof >= start):
		return Good
	case received < start-3*d && (proof == 0 || proof >= start-d):
		return Acceptable
	}
	return Evil
}

// ActiveSet describes a set of ATXs.
type ActiveSet struct {
	Hash   wire.Hash32
	Weight uint64
	Size   int
	// IDs yields the ATXs in ascending order, in pieces that are valid until the next one. It is
	// nil for a set that is already stored.
	IDs iter.Seq[[]wire.ATXID]
}

// ActiveSetInput is the input for selecting an active set (spec 06 §5.2).
type ActiveSetInput struct {
	// Start is the start of the target epoch, in nanoseconds since 1970.
	Start int64
	Delay time.Duration
	// GoodPercent is the minimum percentage of good ATXs; 0 means 90.
	GoodPercent int
	// Candidates are all ATXs that target the epoch.
	Candidates atxcache.View
	// Proofs has the times at which malfeasance proofs were received, like Start.
	Proofs map[wire.NodeID]int64
	// Trusted is the set from a bootstrap document, or nil.
	Trusted *ActiveSet
	// FirstBlock is the set of the epoch's first applied block (spec 06 §5.3), or nil
	// if it may not be used yet or there is none.
	FirstBlock *atxcache.Set
	// Strict: the strict rules apply, under which the good ATXs are weighed and not counted (spec 10 §6).
	Strict bool
}

// defaultGoodPercent is used if a network configures none.
const defaultGoodPercent = 90

// ChooseActiveSet selects the active set for this node's identities. The error is
// ErrNoActiveSet if there is none yet.
func ChooseActiveSet(in ActiveSetInput) (*ActiveSet, error) {
	if in.Trusted != nil {
		return usable(in.Trusted)
	}
	if in.Candidates.Len() == 0 {
		return nil, fmt.Errorf("%w: no ATX targets the epoch", ErrNoActiveSet)
	}
	if set := in.good(); set != nil {
		return usable(describe(in.Candidates, set))
	}
	if in.FirstBlock != nil {
		return usable(describe(in.Candidates, in.FirstBlock))
	}
	return nil, fmt.Errorf("%w: too few good ATXs and no applied block yet", ErrNoActiveSet)
}

// HonestActiveSet returns the set of all ATXs whose identities are not malicious. The error is ErrNoActiveSet.
func HonestActiveSet(in ActiveSetInput) (*ActiveSet, error) {
	return usable(describe(in.Candidates, in.honest()))
}

// WholeActiveSet returns the set of all ATXs. The error is ErrNoActiveSet.
func WholeActiveSet(atxs atxcache.View) (*ActiveSet, error) {
	var set atxcache.Set
	for number := range atxs.All {
		set.Add(number)
	}
	return usable(describe(atxs, &set))
}

// good returns the set of good ATXs, or nil if there are too few.
func (in *ActiveSetInput) good() *atxcache.Set {
	var set atxcache.Set
	for number, c := range in.Candidates.All {
		if GradeATX(c.Received, in.Start, in.Proofs[c.NodeID], in.Delay) == Good {
			set.Add(number)
		}
	}
	if !in.isEnough(&set) {
		return nil
	}
	return &set
}

// isEnough reports whether the good ATXs may stand for the epoch.
func (in *ActiveSetInput) isEnough(good *atxcache.Set) bool {
	if in.Strict {
		return in.hasMostWeight(good)
	}
	return good.Len()*100/in.Candidates.Len() > cmp.Or(in.GoodPercent, defaultGoodPercent)
}

// describe hashes a set without having all its IDs in memory.
func describe(atxs atxcache.View, set *atxcache.Set) *ActiveSet {
	out := &ActiveSet{Weight: atxs.Weight(set), Size: set.Len(), IDs: atxs.Sorted(set)}
	hasher := setstream.NewHasher()
	for piece := range out.IDs {
		hasher.Add(piece)
	}
	out.Hash = hasher.Sum()
	return out
}

// usable returns the set if a ballot can name it.
func usable(set *ActiveSet) (*ActiveSet, error) {
	switch {
	case set.Weight == 0:
		return nil, fmt.Errorf("%w: its weight is zero", ErrNoActiveSet)
	case set.Size > wire.MaxActiveSet:
		return nil, fmt.Errorf("%w: it has %d ATXs, and peers accept %d", ErrNoActiveSet, set.Size, wire.MaxActiveSet)
	}
	return set, nil
}

// CheckSetEpoch returns a RuleError unless a set states the target epoch of one of its ATXs. Otherwise no ballot can
// name it (spec 06 §7.4). The hash of a set does not cover its epoch, so that another peer may have a true copy.
func CheckSetEpoch(stated, target wire.EpochID) error {
	if stated != target {
		return violation(RuleActiveSetEpoch, validation.Ignore,
			"it states epoch %d, and has an ATX for %d", stated, target)
	}
	return nil
}

// CheckSetSize returns a RuleError for a ballot that names an empty set (spec 06 §7.4).
func CheckSetSize(hash wire.Hash32, size int) error {
	if size == 0 {
		return violation(RuleActiveSetEmpty, validation.Reject, "%s", hash)
	}
	return nil
}
