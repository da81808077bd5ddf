package eligibility

import (
	"cmp"
	"errors"
	"fmt"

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
	var atxs atxcache.View
	var surplus uint64
	h.ReadATXs(epoch, func(e *atxcache.Epoch) { atxs, surplus = e.View(), e.Surplus(members) })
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
	u := newUnion(h, epoch)
	u.add(resolve(h, epoch, rewarded))
	for _, atx := range rewarded {
		reference, err := h.Reference(epoch, atx)
		if err != nil {
			return nil, err
		}
		if err := u.addStored(reference.ActiveSet); err != nil {
			return nil, err
		}
	}
	return u.result()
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
	u := newUnion(h, epoch)
	for _, d := range declared {
		if d.Beacon != beacon {
			continue
		}
		if err := u.addStored(d.ActiveSet); err != nil && !errors.Is(err, ErrNotFound) {
			return nil, wrap("active set", err)
		}
	}
	return u.result()
}

// resolve returns the set of a short list of ATXs. The error is a *MissingATXError.
func resolve(h History, epoch wire.EpochID, ids []wire.ATXID) (*atxcache.Set, error) {
	var l atxcache.List
	h.ReadATXs(epoch, func(e *atxcache.Epoch) { e.Resolve(ids, &l) })
	if len(l.Missing) > 0 {
		return nil, &MissingATXError{Epoch: epoch, ATX: l.Missing[0]}
	}
	return &l.Members, nil
}

// union joins sets of an epoch.
type union struct {
	history History
	epoch   wire.EpochID
	members atxcache.Set
	// stored has the outcomes of addStored, because most ballots declare the same set.
	stored map[wire.Hash32]error
	// missing fails the result only at the end: a set that is not stored leads to the next step.
	missing error
}

func newUnion(h History, epoch wire.EpochID) *union {
	return &union{history: h, epoch: epoch, stored: make(map[wire.Hash32]error)}
}

// add adds a set, or notes that it has a missing ATX.
func (u *union) add(set *atxcache.Set, missing error) {
	if u.missing = cmp.Or(u.missing, missing); missing == nil {
		u.members.Union(set)
	}
}

func (u *union) addStored(hash wire.Hash32) error {
	if err, done := u.stored[hash]; done {
		return err
	}
	set, err := u.history.ActiveSet(u.epoch, hash)
	if err == nil || errors.As(err, new(*MissingATXError)) {
		u.add(set, err)
		err = nil
	}
	u.stored[hash] = err
	return err
}

func (u *union) result() (*atxcache.Set, error) {
	if u.missing != nil {
		return nil, u.missing
	}
	return &u.members, nil
}
