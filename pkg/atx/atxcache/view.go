package atxcache

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chunkEntries is the least number of entries that are allocated together. They nearly fill a size class
// of Go's allocator, and an epoch of a small network wastes little.
const chunkEntries = 256

// An epoch allocates the chunks for a sixteenth of its size at once, so that a large one gets huge pages. Spare chunks
// are not touched, so most of them take no memory.
const growthShare = 16

// View has the entries that an epoch had at some time. It may be read while the epoch grows.
// The sets that are passed to it must not have later entries.
type View struct {
	chunks []*[chunkEntries]row
	kinds  []kind
	n      uint32
}

// allocator hands out the chunks of an epoch.
type allocator struct {
	used  int
	spare [][chunkEntries]row
}

func (a *allocator) next() *[chunkEntries]row {
	if len(a.spare) == 0 {
		a.spare = hugepage.Make[[chunkEntries]row](1 + a.used/growthShare)
	}
	chunk := &a.spare[0]
	a.spare = a.spare[1:]
	a.used++
	return chunk
}

func (v *View) add(entry *Entry, kind uint32, chunks *allocator) (number uint32) {
	if v.n%chunkEntries == 0 {
		v.chunks = append(v.chunks, chunks.next())
	}
	r := v.row(v.n)
	r.id = entry.ID
	r.kind = kind
	r.node = entry.NodeID
	binary.LittleEndian.PutUint64(r.nonce[:], entry.Nonce)
	binary.LittleEndian.PutUint64(r.received[:], uint64(entry.Received))
	v.n++
	return v.n - 1
}

func (v *View) row(number uint32) *row { return &v.chunks[number/chunkEntries][number%chunkEntries] }

func (v *View) read(number uint32, to *Entry) {
	r := v.row(number)
	k := &v.kinds[r.kind]
	to.ID = r.id
	to.NodeID = r.node
	to.Weight = k.weight
	to.BaseHeight = k.baseHeight
	to.Ticks = k.ticks
	to.Units = uint32(k.units)
	to.Nonce = binary.LittleEndian.Uint64(r.nonce[:])
	to.Received = int64(binary.LittleEndian.Uint64(r.received[:]))
}

// At returns the entry with a number below Len.
func (v View) At(number uint32) (entry Entry) {
	v.read(number, &entry)
	return entry
}

// Len returns the number of entries.
func (v View) Len() int { return int(v.n) }

// All yields the entries with their numbers, in the order in which they were added. An entry is valid
// until the next one.
func (v View) All(yield func(uint32, *Entry) bool) {
	var entry Entry
	for number := range v.n {
		v.read(number, &entry)
		if !yield(number, &entry) {
			return
		}
	}
}

// Weight returns the weight of a set. It wraps, as in the network.
func (v View) Weight(set *Set) (weight uint64) {
	for number := range set.all {
		weight += v.kinds[v.row(number).kind].weight
	}
	return weight
}

// pieceIDs is the number of IDs in a piece of Sorted: 1 MiB.
const pieceIDs = 1 << 15

// Sorted returns the IDs of a set in ascending order, in pieces that are valid until the next
// one. The result holds 8 bytes for each ID, and may be used several times.
func (v View) Sorted(set *Set) iter.Seq[[]wire.ATXID] {
	keys := v.sortedKeys(set)
	return func(yield func([]wire.ATXID) bool) {
		ids := make([]wire.ATXID, min(len(keys), pieceIDs))
		for piece := range slices.Chunk(keys, pieceIDs) {
			for i, key := range piece {
				ids[i] = v.row(uint32(key)).id
			}
			if !yield(ids[:len(piece)]) {
				return
			}
		}
	}
}

// sortedKeys returns the numbers of a set below the first four bytes of their IDs, so that
// sorting reads an entry only where those are equal.
func (v View) sortedKeys(set *Set) []uint64 {
	keys := make([]uint64, 0, set.Len())
	for number := range set.all {
		keys = append(keys, uint64(binary.BigEndian.Uint32(v.row(number).id[:]))<<32|uint64(number))
	}
	slices.Sort(keys)
	for start, end := 0, 1; start < len(keys); start, end = end, end+1 {
		for end < len(keys) && keys[end]>>32 == keys[start]>>32 {
			end++
		}
		if end > start+1 {
			slices.SortFunc(keys[start:end], func(a, b uint64) int {
				return wire.Compare(v.row(uint32(a)).id, v.row(uint32(b)).id)
			})
		}
	}
	return keys
}
