package atxcache

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// The entries repeat ATXs and identities, also within the lanes of one batch.
func TestAddAll_DoesWhatAddDoes(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	entries := make([]Entry, 100*chunkEntries+1)
	for i := range entries {
		atx := i - rng.IntN(min(i+1, 3))
		node := rng.IntN(len(entries))
		entries[i] = Entry{
			ID:     wire.ATXID{byte(atx), byte(atx >> 8)},
			NodeID: wire.NodeID{byte(node), byte(node >> 8)},
			Weight: uint64(i),
		}
	}
	single := NewEpoch(4, 1)
	var expected []Entry
	for i := range entries {
		if single.Add(&entries[i]) {
			expected = append(expected, entries[i])
		}
	}
	for _, reserved := range []int{0, len(entries)} {
		all := NewEpoch(4, 2)
		all.Reserve(reserved)
		var added []Entry
		all.AddAll(len(entries), func(i int) *Entry { return &entries[i] },
			func(e *Entry) { added = append(added, *e) })
		require.Equal(t, expected, added)
		require.Equal(t, single.Weight(), all.Weight())
		for i := range entries {
			require.Equal(t, single.Get(&entries[i].ID), all.Get(&entries[i].ID))
			require.Equal(t, single.First(entries[i].NodeID), all.First(entries[i].NodeID))
		}
	}
}

func TestNumbers_NameThePlacesInTheList(t *testing.T) {
	e := NewEpoch(4, 1)
	ids := make([]wire.ATXID, 3*lanes)
	expected := make(map[int]uint32)
	for i := range ids {
		ids[i] = wire.ATXID{byte(i), 1}
		if i%3 == 0 {
			expected[i] = uint32(e.View().Len())
			e.Add(&Entry{ID: ids[i]})
		}
	}
	found := make(map[int]uint32)
	e.Numbers(ids, func(i int, number uint32) { found[i] = number })
	require.Equal(t, expected, found)
}
