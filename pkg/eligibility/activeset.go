package eligibility

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ActiveSet holds the ATXs whose identities may be in the committees of an epoch.
type ActiveSet struct {
	Epoch   wire.EpochID
	Members *atxcache.Set
	// Total is the weight of one ATX of each identity.
	Total uint64
}

// Member is an identity's ATX and its weight.
type Member struct {
	ATX    wire.ATXID
	Weight uint64
}

// BuildActiveSet computes an epoch's active set (spec 05 §2.2, steps 3–6). The errors
// are ErrEmptyActiveSet, ErrNoBeacon, *MissingATXError, or the history's.
func BuildActiveSet(h History, epoch wire.EpochID) (*ActiveSet, error) {
	members, err := SettledATXs(h, epoch)
	if errors.Is(err, ErrNotFound) {
		members, err = ballotATXs(h, epoch)
	}
	if err != nil {
		return nil, err
	}
	if members.Len() == 0 {
		return nil, ErrEmptyActiveSet
	}
	return weigh(h, epoch, members)
}

// weigh returns the active set with these members. The error is ErrEvicted.
func weigh(h History, epoch wire.EpochID, members *atxcache.Set) (*ActiveSet, error) {
	var atxs atxcache.View
	var surplus uint64
	h.ReadATXs(epoch, func(e *atxcache.Epoch) {
		atxs = e.View()
		surplus = e.Surplus(members)
	})
	if atxs.Len() == 0 {
		return nil, ErrEvicted
	}
	return &ActiveSet{Epoch: epoch, Members: members, Total: atxs.Weight(members) - surplus}, nil
}

// Member returns an identity's ATX. The errors are ErrNotActive and ErrEvicted.
func (s *ActiveSet) Member(h History, node wire.NodeID) (m Member, err error) {
	h.ReadATXs(s.Epoch, func(e *atxcache.Epoch) {
		switch entry := e.Member(s.Members, node); {
		case e == nil:
			err = ErrEvicted
		case entry == nil:
			err = ErrNotActive
		default:
			m = Member{ATX: entry.ID, Weight: entry.Weight}
		}
	})
	return m, err
}

// SettledATXs is steps 3a and 3b, whose result does not change with each ballot. It fails with
// ErrNotFound if neither has one.
func SettledATXs(h History, epoch wire.EpochID) (*atxcache.Set, error) {
	members, err := h.Fallback(epoch)
	if !errors.Is(err, ErrNotFound) {
		return members, wrap("bootstrap active set", err)
	}
	members, err = FirstBlockATXs(h, epoch)
	return members, wrap("active set of the first block", err)
}

func wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}

// FirstBlockATXs returns the union of the ATXs of an epoch's first applied block and the active
// sets in their first ballots (step 3b; spec 06 §5.3). It fails with ErrNotFound if the block, a
// ballot or a set is missing.
func FirstBlockATXs(h History, epoch wire.EpochID) (*atxcache.Set, error) {
	rewarded, err := h.FirstRewarded(epoch)
	if err != nil {
		return nil, err
	}
	references, err := h.References(epoch, rewarded)
	if err != nil {
		return nil, err
	}
	hashes := make([]wire.Hash32, len(references))
	for i := range references {
		hashes[i] = references[i].ActiveSet
	}
	members, missing := Resolve(h, epoch, rewarded)
	h.Union(epoch, func(u *Union) {
		if err = u.join(h, epoch, hashes, false); err == nil && missing == nil {
			members.Union(&u.members)
		}
	})
	if err != nil && !errors.As(err, new(*MissingATXError)) {
		return nil, err
	}
	if err = cmp.Or(missing, err); err != nil {
		return nil, err
	}
	return members, nil
}

// ballotATXs is step 3c.
func ballotATXs(h History, epoch wire.EpochID) (*atxcache.Set, error) {
	beacon, err := h.Beacon(epoch)
	if errors.Is(err, ErrNotFound) {
		return nil, fmt.Errorf("%w: %d", ErrNoBeacon, epoch)
	}
	if err != nil {
		return nil, wrap("beacon", err)
	}
	declared, err := h.FirstBallots(epoch)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, wrap("first ballots", err)
	}
	var hashes []wire.Hash32
	for _, d := range declared {
		if d.Beacon == beacon {
			hashes = append(hashes, d.ActiveSet)
		}
	}
	var u Union
	if err := u.join(h, epoch, hashes, true); err != nil {
		return nil, wrap("active set", err)
	}
	return &u.members, nil
}

// Resolve returns the set of a short list of ATXs. The error is a *MissingATXError.
func Resolve(h History, epoch wire.EpochID, ids []wire.ATXID) (*atxcache.Set, error) {
	var l atxcache.List
	h.ReadATXs(epoch, func(e *atxcache.Epoch) { e.Resolve(ids, &l, nil) })
	if len(l.Missing) > 0 {
		return nil, &MissingATXError{Epoch: epoch, ATX: l.Missing[0]}
	}
	return &l.Members, nil
}

// Union is the union of some stored sets of an epoch. The zero value is empty.
type Union struct {
	epoch   wire.EpochID
	joined  map[wire.Hash32]bool
	members atxcache.Set
}

// join makes u the union of the given sets, and reads only those that it lacks. Sets that are not stored fail it
// unless they are optional. A missing ATX fails it only at the end: a set that is not stored leads to the next step.
func (u *Union) join(h History, epoch wire.EpochID, hashes []wire.Hash32, optional bool) (missing error) {
	u.restrict(epoch, hashes)
	tried := maps.Clone(u.joined) // most ballots declare the same set
	for _, hash := range hashes {
		if tried[hash] {
			continue
		}
		tried[hash] = true
		switch set, err := h.ActiveSet(epoch, hash); {
		case err == nil:
			u.members.Union(set)
			u.joined[hash] = true
		case errors.Is(err, ErrForeignSet):
			// Any identity can name such a set. It adds no member, and must not keep all from having a committee.
			u.joined[hash] = true
		case errors.As(err, new(*MissingATXError)):
			missing = cmp.Or(missing, err)
		case !optional || !errors.Is(err, ErrNotFound):
			return err
		}
	}
	return missing
}

// restrict empties u if it has any other set than the given ones, as after a revert.
func (u *Union) restrict(epoch wire.EpochID, hashes []wire.Hash32) {
	valid := u.joined != nil && u.epoch == epoch
	for hash := range u.joined {
		valid = valid && slices.Contains(hashes, hash)
	}
	if !valid {
		*u = Union{epoch: epoch, joined: make(map[wire.Hash32]bool)}
	}
}
