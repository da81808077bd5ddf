package tortoise

import (
	"encoding/binary"
	"math/bits"

	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/wire"
)

// place is where a ballot is stored.
type place struct {
	layer wire.LayerID
	at    uint32
}

// places finds ballots by their IDs. It is a hash table with linear probing, whose size is a power of two. Unlike a
// map, it can load the slots of many IDs at once, which saves a start most of its waits for memory.
type places struct {
	slots []slot
	used  int
	// multiplier is the secret of the hash, from Params.Seed.
	multiplier uint64
	// prefetched keeps the compiler from removing the loads of prefetch.
	prefetched uint32
}

// slot has the hash of an ID instead of the ID, which is in the ballot's row. The hash of a free slot is 0.
type slot struct {
	hash uint32
	place
}

// minSlots is the size of a new table.
const minSlots = 16

// golden is 2^64 divided by the golden ratio. With it, even the seed 0 gives a good multiplier.
const golden = 0x9e3779b97f4a7c15

// newPlaces returns a table with room for some number of ballots.
func newPlaces(ballots int, seed uint64) places {
	size := minSlots
	for ballots > size/4*3 {
		size *= 2
	}
	return places{slots: hugepage.Make[slot](size), multiplier: (seed ^ golden) | 1}
}

func (x *places) len() int { return x.used }

// hash is never 0.
func (x *places) hash(id *wire.BallotID) uint32 {
	return uint32(binary.LittleEndian.Uint64(id[:])*x.multiplier>>32) | 1
}

// home returns the slot at which a search starts. It is the upper bits of the hash, so growing keeps the order.
func (x *places) home(hash uint32) int {
	return int(hash >> (32 - bits.TrailingZeros(uint(len(x.slots)))))
}

func (x *places) next(at int) int { return (at + 1) & (len(x.slots) - 1) }

// prefetch starts to load the slots of some ballots.
func (x *places) prefetch(ballots []Ballot) {
	for i := range ballots {
		x.prefetched += x.slots[x.home(x.hash(&ballots[i].ID))].hash
	}
}

// add adds an ID that is new.
func (x *places) add(id *wire.BallotID, p place) {
	if x.used >= len(x.slots)/4*3 {
		x.grow()
	}
	x.insert(slot{x.hash(id), p})
	x.used++
}

func (x *places) insert(s slot) {
	at := x.home(s.hash)
	for x.slots[at].hash != 0 {
		at = x.next(at)
	}
	x.slots[at] = s
}

func (x *places) grow() {
	old := x.slots
	x.slots = hugepage.Make[slot](2 * len(old))
	for _, s := range old {
		if s.hash != 0 {
			x.insert(s)
		}
	}
}

// remove removes an ID that was added with a place. Later slots move into the gap if their search would stop there.
func (x *places) remove(id *wire.BallotID, p place) {
	removed := slot{x.hash(id), p}
	gap := x.home(removed.hash)
	for x.slots[gap] != removed {
		gap = x.next(gap)
	}
	distance := func(from, to int) int { return (to - from) & (len(x.slots) - 1) }
	for at := x.next(gap); x.slots[at].hash != 0; at = x.next(at) {
		searchPassesGap := distance(x.home(x.slots[at].hash), at) >= distance(gap, at)
		if searchPassesGap {
			x.slots[gap] = x.slots[at]
			gap = at
		}
	}
	x.slots[gap] = slot{}
	x.used--
}

// find returns the layer of a stored ballot and its index there; nil for an unknown one.
func (t *Tortoise) find(id *wire.BallotID) (*layer, int) {
	x := &t.places
	hash := x.hash(id)
	for at := x.home(hash); x.slots[at].hash != 0; at = x.next(at) {
		s := &x.slots[at]
		if s.hash != hash {
			continue
		}
		if l := t.layers.get(s.layer); l.ballots[s.at].id == *id {
			return l, int(s.at)
		}
	}
	return nil, 0
}
