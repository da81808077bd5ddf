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
	weight uint64
	// kindAt has the indexes of the view's kinds.
	kindAt map[kind]uint32
	byID   index
	// byNode has only the first ATX of each identity, so that one with many does not slow the index.
	byNode index
	// later has the other ATXs of an identity by the number of its first, and isLater has all of them.
	later   map[uint32][]uint32
	isLater Set
	// prefetched keeps the compiler from removing the loads of Prefetch.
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

// Add adds an entry, and reports whether its ATX is new.
func (e *Epoch) Add(entry *Entry) bool {
	if e == nil || e.Has(&entry.ID) {
		return false
	}
	if e.byID.full(e.view.Len()) {
		e.grow()
	}
	number := e.view.add(entry, e.intern(entry))
	e.weight += entry.Weight
	e.byID.insert(e.hashID(&entry.ID), number)
	if first, ok := e.first(&entry.NodeID); ok {
		e.later[first] = append(e.later[first], number)
		e.isLater.Add(number)
	} else {
		e.byNode.insert(e.hashNode(&entry.NodeID), number)
	}
	return true
}

// intern returns the index of an entry's kind, which it adds if it is new.
func (e *Epoch) intern(entry *Entry) uint32 {
	k := kind{weight: entry.Weight, baseHeight: entry.BaseHeight, ticks: entry.Ticks, units: uint64(entry.Units)}
	at, known := e.kindAt[k]
	if !known {
		at = uint32(len(e.view.kinds))
		e.view.kinds = append(e.view.kinds, k)
		e.kindAt[k] = at
	}
	return at
}

// Prefetch starts to load the memory that Add reads for an entry. The time of Add is mostly memory
// latency: calls for some hundred entries in a row wait for it at the same time. It counts as a write.
func (e *Epoch) Prefetch(entry *Entry) {
	if e != nil {
		e.prefetched += e.byID.home(e.hashID(&entry.ID)) + e.byNode.home(e.hashNode(&entry.NodeID))
	}
}

func (e *Epoch) grow() {
	size := 2 * len(e.byID)
	e.byID = make(index, size)
	e.byNode = make(index, size)
	var ids, nodes [chunkEntries]uint64
	for first := uint32(0); first < e.view.n; first += chunkEntries {
		n := min(chunkEntries, e.view.n-first)
		for i := range n {
			r := e.view.row(first + i)
			ids[i] = e.hashID(&r.id)
			nodes[i] = e.hashNode(&r.node)
		}
		for i := range n { // as in Prefetch
			e.prefetched += e.byID.home(ids[i]) + e.byNode.home(nodes[i])
		}
		for i := range n {
			e.byID.insert(ids[i], first+i)
			if !e.isLater.Has(first + i) {
				e.byNode.insert(nodes[i], first+i)
			}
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
	return e.byID.search(e.hashID(id), func(n uint32) bool { return e.view.row(n).id == *id })
}

// Has reports whether the epoch has an ATX.
func (e *Epoch) Has(id *wire.ATXID) bool {
	_, ok := e.Number(id)
	return ok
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
	return e.byNode.search(e.hashNode(id), func(n uint32) bool { return e.view.row(n).node == *id })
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
