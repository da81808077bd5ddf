package atxcache

import (
	"encoding/binary"
	"math/bits"
)

// hasher hashes IDs with a secret seed, because peers choose their keys and ATXs.
type hasher [4]uint64

func newHasher(seed uint64) (h hasher) {
	for i := range h {
		seed += golden
		h[i] = fold(seed, golden)
	}
	return h
}

// golden is 2^64 divided by the golden ratio.
const golden = 0x9e3779b97f4a7c15

func fold(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	return high ^ low
}

func (h *hasher) of(id *[32]byte) uint64 {
	le := binary.LittleEndian
	a := fold(le.Uint64(id[:])^h[0], le.Uint64(id[8:])^h[1])
	b := fold(le.Uint64(id[16:])^h[2], le.Uint64(id[24:])^h[3])
	return fold(a^b, golden)
}

// index is a hash table with linear probing, whose size is a power of two. The low bits of a
// slot, as many as select a slot, are the number of an entry plus one. The others are bits
// of its hash, so that a search seldom reads another entry. A free slot is 0.
type index []uint32

// minSlots is the size of a new index.
const minSlots = 16

// holds reports whether some entries fill at most three quarters of an index.
func holds(slots, entries int) bool { return entries <= slots/4*3 }

func (x index) mask() uint32 { return uint32(len(x) - 1) }

// home returns the slot at which a search starts.
func (x index) home(hash uint64) uint32 { return x[uint32(hash)&x.mask()] }

// search returns the first number with the hash that match accepts.
func (x index) search(hash uint64, match func(number uint32) bool) (uint32, bool) {
	mask := x.mask()
	for at := uint32(hash) & mask; x[at] != 0; at = (at + 1) & mask {
		if (x[at]^uint32(hash>>32))&^mask == 0 && match(x[at]&mask-1) {
			return x[at]&mask - 1, true
		}
	}
	return 0, false
}

func (x index) insert(hash uint64, number uint32) {
	mask := x.mask()
	at := uint32(hash) & mask
	for x[at] != 0 {
		at = (at + 1) & mask
	}
	x[at] = uint32(hash>>32)&^mask | (number + 1)
}
