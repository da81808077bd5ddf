package atxcache

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestSegment_Size(t *testing.T) {
	require.Equal(t, uintptr(64), unsafe.Sizeof(segment{}))
}

func TestTags_MatchBytes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		// Few values, some of them adjacent, to detect carries.
		held := rapid.SliceOfN(rapid.SampledFrom([]byte{2, 3, 4, 5, 0x7f, 0x80, 0x81, 0xfe, 0xff}), 0, bucketSlots).
			Draw(t, "tags")
		var packed tags
		for slot, tag := range held {
			require.Equal(t, slot, packed.used())
			require.False(t, packed.full())
			packed.set(slot, uint64(tag))
		}
		require.Equal(t, len(held) == bucketSlots, packed.full())
		for tag := uint64(2); tag < 256; tag++ {
			var found []int
			for rest := packed.candidates(tag); rest != 0; rest &= rest - 1 {
				slot := first(rest)
				require.Less(t, slot, len(held), "a free slot")
				if uint64(held[slot]) == tag {
					found = append(found, slot)
				} else {
					require.NotEmpty(t, found, "the first is right")
				}
			}
			var want []int
			for slot, is := range held {
				require.Equal(t, uint64(is), packed.at(slot))
				if uint64(is) == tag {
					want = append(want, slot)
				}
			}
			require.Equal(t, want, found)
		}
	})
}

func TestSame_MatchesEquality(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var a wire.ATXID
		copy(a[:], rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "id"))
		b := a
		require.True(t, same(&a, &b))
		b[rapid.IntRange(0, 31).Draw(t, "byte")] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		require.False(t, same(&a, &b))
	})
}

// TestCache_ManyATXsWithSamePlace adds thousands of ATXs with the same place and tag.
func TestCache_ManyATXsWithSamePlace(t *testing.T) {
	const crowd = 3000
	cache, node := New(99), wire.NodeID{5}
	for i := range uint64(crowd) {
		entry := Entry{NodeID: node, Weight: i}
		entry.ID[0] = 0xff
		binary.BigEndian.PutUint64(entry.ID[24:], i)
		require.True(t, cache.Add(1, entry))
		require.False(t, cache.Add(1, entry))
	}
	next := uint64(0)
	for entry := range cache.Epoch(1).All {
		require.Equal(t, next, entry.Weight)
		got := cache.Epoch(1).Get(&entry.ID)
		require.NotNil(t, got)
		require.Equal(t, entry, *got)
		next++
	}
	require.Equal(t, uint64(crowd), next)
	seen := make(map[wire.ATXID]bool)
	for entry := range cache.Epoch(1).OfNode(node) {
		require.False(t, seen[entry.ID])
		seen[entry.ID] = true
	}
	require.Len(t, seen, crowd)
	require.Nil(t, cache.Epoch(1).Get(&wire.ATXID{0: 0xff, 23: 1}))
}

// TestCache_IdentitiesWithSamePlace checks that each identity has each of its entries once, also with
// shared slots.
func TestCache_IdentitiesWithSamePlace(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	cache, held := New(rng.Uint64()), make(map[wire.NodeID]int)
	for i := range uint64(20_000) {
		var entry Entry
		entry.ID[3] = byte(rng.Uint32N(64)) // 32 places
		binary.BigEndian.PutUint64(entry.ID[8:], i)
		binary.LittleEndian.PutUint16(entry.NodeID[:], uint16(rng.Uint32N(150)))
		require.True(t, cache.Add(1, entry))
		held[entry.NodeID]++
	}
	for node, count := range held {
		for entry := range cache.Epoch(1).OfNode(node) {
			require.Equal(t, node, entry.NodeID)
			count--
		}
		require.Zero(t, count)
	}
}

// TestCache_MemoryPerATX checks the memory per ATX at all relevant sizes, also directly
// after growth.
func TestCache_MemoryPerATX(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 8))
	e := newEpoch(1, rng.Uint64())
	for n := range 1_200_000 {
		var entry Entry
		binary.LittleEndian.PutUint64(entry.ID[:], rng.Uint64())
		binary.LittleEndian.PutUint64(entry.ID[8:], rng.Uint64())
		binary.LittleEndian.PutUint64(entry.NodeID[:], rng.Uint64())
		e.add(&entry)
		if n >= 400_000 && n%10_000 == 0 {
			bytes := len(e.byNode) * 4
			for i := range e.segments {
				bytes += len(e.segments[i].tags)*16 + len(e.segments[i].buckets)*int(unsafe.Sizeof(bucket{}))
			}
			require.Less(t, bytes, n*200, "with %d", n)
		}
	}
}
