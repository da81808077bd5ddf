package atxcache

import (
	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Add adds an entry, and reports whether its ATX is new.
func (e *Epoch) Add(entry *Entry) bool {
	if e == nil {
		return false
	}
	e.Reserve(e.view.Len() + 1)
	return e.add(entry, e.hashesOf(&entry.ID, &entry.NodeID))
}

// AddAll is Add for the entries with the indexes below count. It calls added for the new ones.
func (e *Epoch) AddAll(count int, entry func(i int) *Entry, added func(*Entry)) {
	if e == nil {
		return
	}
	var batch [lanes]hashes
	for first := 0; first < count; first += lanes {
		all := batch[:min(lanes, count-first)]
		e.Reserve(e.view.Len() + len(all))
		for i := range all {
			next := entry(first + i)
			all[i] = e.hashesOf(&next.ID, &next.NodeID)
		}
		e.prefetch(all)
		for i := range all {
			if next := entry(first + i); e.add(next, all[i]) {
				added(next)
			}
		}
	}
}

// hashes are those of an entry in both indexes.
type hashes struct{ id, node uint64 }

func (e *Epoch) hashesOf(id *wire.ATXID, node *wire.NodeID) hashes {
	return hashes{e.hashID(id), e.hashNode(node)}
}

// prefetch loads the slots of some entries. The time of add is mostly memory latency, and a loop without branches
// waits for all of it at once.
func (e *Epoch) prefetch(all []hashes) {
	var sum uint32
	for _, h := range all {
		sum += e.byID.home(h.id) + e.byNode.home(h.node)
	}
	e.prefetched = sum
}

// add is Add for an epoch that has room.
func (e *Epoch) add(entry *Entry, h hashes) bool {
	if _, known := e.searchID(&entry.ID, h.id); known {
		return false
	}
	number := e.view.add(entry, e.intern(entry), &e.chunks)
	e.weight += entry.Weight
	e.byID.insert(h.id, number)
	if first, ok := e.searchNode(&entry.NodeID, h.node); ok {
		e.later[first] = append(e.later[first], number)
		e.isLater.Add(number)
	} else {
		e.byNode.insert(h.node, number)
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

// Reserve makes room in the indexes for some number of entries in all, so that they are not built again on the way.
func (e *Epoch) Reserve(entries int) {
	if e != nil && !holds(len(e.byID), entries) {
		e.grow(entries)
	}
}

func (e *Epoch) grow(entries int) {
	size := len(e.byID)
	for !holds(size, entries) {
		size *= 2
	}
	e.byID = hugepage.Words(size)
	e.byNode = hugepage.Words(size)
	var batch [lanes]hashes
	for first := uint32(0); first < e.view.n; first += lanes {
		all := batch[:min(lanes, e.view.n-first)]
		for i := range all {
			r := e.view.row(first + uint32(i))
			all[i] = e.hashesOf(&r.id, &r.node)
		}
		e.prefetch(all)
		for i, h := range all {
			number := first + uint32(i)
			e.byID.insert(h.id, number)
			if !e.isLater.Has(number) {
				e.byNode.insert(h.node, number)
			}
		}
	}
}
