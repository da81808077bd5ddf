package atxcache

import (
	"iter"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Epoch holds the ATXs of one target epoch. A nil Epoch has none, and accepts none.
type Epoch struct {
	target wire.EpochID
	hash   hasher
	view   View
	byID   index
	// byNode has only the first ATX of each identity, so that one with many does not slow the index.
	byNode index
	// later has the other ATXs of an identity by the number of its first, and isLater has all of them.
	later   map[uint32][]uint32
	isLater Set
	// prefetched keeps the compiler from removing the loads of Prefetch.
	prefetched uint32
}

// NewEpoch returns an empty table. The seed is that of New.
func NewEpoch(target wire.EpochID, seed uint64) *Epoch {
	return &Epoch{
		target: target, hash: newHasher(seed), byID: make(index, minSlots), byNode: make(index, minSlots),
		later: make(map[uint32][]uint32),
	}
}

// Target returns the target epoch.
func (e *Epoch) Target() wire.EpochID { return e.target }

// View returns the entries that the epoch has now.
func (e *Epoch) View() View {
	if e == nil {
		return View{}
	}
	return e.view
}

// Add adds an entry, and reports whether its ATX is new.
func (e *Epoch) Add(entry *Entry) bool {
	if e == nil || e.Get(&entry.ID) != nil {
		return false
	}
	if e.byID.full(e.view.Len()) {
		e.grow()
	}
	number := e.view.add(entry)
	e.byID.insert(e.hashID(&entry.ID), number)
	if first, ok := e.first(&entry.NodeID); ok {
		e.later[first] = append(e.later[first], number)
		e.isLater.Add(number)
	} else {
		e.byNode.insert(e.hashNode(&entry.NodeID), number)
	}
	return true
}

// Prefetch starts to load the memory that Add reads for an entry. The time of Add is mostly memory
// latency: calls for some hundred entries in a row wait for it at the same time. It counts as a write.
func (e *Epoch) Prefetch(entry *Entry) {
	if e != nil {
		e.prefetched += e.byID.home(e.hashID(&entry.ID)) + e.byNode.home(e.hashNode(&entry.NodeID))
	}
}

func (e *Epoch) grow() {
	e.byID, e.byNode = make(index, 2*len(e.byID)), make(index, 2*len(e.byID))
	for number, entry := range e.view.All {
		if number%chunkEntries == 0 {
			for ahead := number; ahead < min(number+chunkEntries, e.view.n); ahead++ {
				e.Prefetch(e.view.at(ahead))
			}
		}
		e.byID.insert(e.hashID(&entry.ID), number)
		if !e.isLater.Has(number) {
			e.byNode.insert(e.hashNode(&entry.NodeID), number)
		}
	}
}

func (e *Epoch) hashID(id *wire.ATXID) uint64    { return e.hash.of((*[32]byte)(id)) }
func (e *Epoch) hashNode(id *wire.NodeID) uint64 { return e.hash.of((*[32]byte)(id)) }

// Number returns the number of an ATX.
func (e *Epoch) Number(id *wire.ATXID) (uint32, bool) {
	if e == nil {
		return 0, false
	}
	return e.byID.search(e.hashID(id), func(n uint32) bool { return e.view.at(n).ID == *id })
}

// Get returns the entry of an ATX, or nil. It must not be changed.
func (e *Epoch) Get(id *wire.ATXID) *Entry {
	if number, ok := e.Number(id); ok {
		return e.view.at(number)
	}
	return nil
}

func (e *Epoch) first(id *wire.NodeID) (uint32, bool) {
	if e == nil {
		return 0, false
	}
	return e.byNode.search(e.hashNode(id), func(n uint32) bool { return e.view.at(n).NodeID == *id })
}

// First returns the entry of an identity that was added first, or nil. It must not be changed.
func (e *Epoch) First(id wire.NodeID) *Entry {
	if number, ok := e.first(&id); ok {
		return e.view.at(number)
	}
	return nil
}

// Member returns the entry of an identity in a set, or nil. Of several, it is the one with
// the highest ID, which is the last in a list (spec 05 §2.2).
func (e *Epoch) Member(set *Set, id wire.NodeID) (member *Entry) {
	first, ok := e.first(&id)
	if !ok {
		return nil
	}
	for entry := range e.twins(set, first) {
		if member == nil || wire.Compare(entry.ID, member.ID) > 0 {
			member = entry
		}
	}
	return member
}

// Surplus returns the weight of the entries of a set that Member does not return, because
// their identity has another one.
func (e *Epoch) Surplus(set *Set) (weight uint64) {
	if e == nil {
		return 0
	}
	for first := range e.later {
		member := e.Member(set, e.view.at(first).NodeID)
		for entry := range e.twins(set, first) {
			if entry != member {
				weight += entry.Weight
			}
		}
	}
	return weight
}

// twins yields the entries of a set that have the identity of a first entry.
func (e *Epoch) twins(set *Set, first uint32) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		if set.Has(first) && !yield(e.view.at(first)) {
			return
		}
		for _, number := range e.later[first] {
			if set.Has(number) && !yield(e.view.at(number)) {
				return
			}
		}
	}
}
