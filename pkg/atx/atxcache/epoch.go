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
	chunks allocator
	weight uint64
	// kindAt has the indexes of the view's kinds.
	kindAt map[kind]uint32
	byID   index
	// byNode has only the first ATX of each identity, so that one with many does not slow the index.
	byNode index
	// later has the other ATXs of an identity by the number of its first, and isLater has all of them.
	later   map[uint32][]uint32
	isLater Set
	// prefetched keeps the compiler from removing the loads of prefetch.
	prefetched uint32
}

// NewEpoch returns an empty table. The seed has the same purpose as in New.
func NewEpoch(target wire.EpochID, seed uint64) *Epoch {
	return &Epoch{
		target: target, hash: newHasher(seed), byID: make(index, minSlots), byNode: make(index, minSlots),
		later: make(map[uint32][]uint32), kindAt: make(map[kind]uint32),
	}
}

// Weight returns the total weight of all entries.
func (e *Epoch) Weight() uint64 {
	if e == nil {
		return 0
	}
	return e.weight
}

// View returns the entries that the epoch has now.
func (e *Epoch) View() View {
	if e == nil {
		return View{}
	}
	return e.view
}

func (e *Epoch) hashID(id *wire.ATXID) uint64    { return e.hash.of((*[32]byte)(id)) }
func (e *Epoch) hashNode(id *wire.NodeID) uint64 { return e.hash.of((*[32]byte)(id)) }

// Number returns the number of an ATX.
func (e *Epoch) Number(id *wire.ATXID) (uint32, bool) {
	if e == nil {
		return 0, false
	}
	return e.searchID(id, e.hashID(id))
}

func (e *Epoch) searchID(id *wire.ATXID, hash uint64) (uint32, bool) {
	return e.byID.search(hash, func(n uint32) bool { return e.view.row(n).id == *id })
}

// Get returns a copy of the entry of an ATX, or nil.
func (e *Epoch) Get(id *wire.ATXID) *Entry {
	if number, ok := e.Number(id); ok {
		return new(e.view.At(number))
	}
	return nil
}

func (e *Epoch) first(id *wire.NodeID) (uint32, bool) {
	if e == nil {
		return 0, false
	}
	return e.searchNode(id, e.hashNode(id))
}

func (e *Epoch) searchNode(id *wire.NodeID, hash uint64) (uint32, bool) {
	return e.byNode.search(hash, func(n uint32) bool { return e.view.row(n).node == *id })
}

// First returns a copy of the entry of an identity that was added first, or nil.
func (e *Epoch) First(id wire.NodeID) *Entry {
	if number, ok := e.first(&id); ok {
		return new(e.view.At(number))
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
		member := e.Member(set, e.view.row(first).node)
		for entry := range e.twins(set, first) {
			if entry.ID != member.ID {
				weight += entry.Weight
			}
		}
	}
	return weight
}

// twins yields the entries of a set that have the identity of a first entry.
func (e *Epoch) twins(set *Set, first uint32) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		if set.Has(first) && !yield(new(e.view.At(first))) {
			return
		}
		for _, number := range e.later[first] {
			if set.Has(number) && !yield(new(e.view.At(number))) {
				return
			}
		}
	}
}
