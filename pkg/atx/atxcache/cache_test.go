package atxcache

import (
	"maps"
	"slices"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

// randomID returns one of few IDs, many of which have the same first bytes.
func randomID(t *rapid.T) (id [32]byte) {
	id[0], id[31] = rapid.ByteMax(3).Draw(t, "first"), rapid.Byte().Draw(t, "last")
	return id
}

// generateEpoch returns a table, and its entries in the order of their numbers.
func generateEpoch(t *rapid.T) (*Epoch, []Entry) {
	e := NewEpoch(4, rapid.Uint64().Draw(t, "seed"))
	var model []Entry
	for range rapid.IntRange(0, 3*chunkEntries).Draw(t, "count") {
		entry := Entry{ID: randomID(t), NodeID: randomID(t), Weight: rapid.Uint64().Draw(t, "weight")}
		known := slices.ContainsFunc(model, func(m Entry) bool { return m.ID == entry.ID })
		require.Equal(t, !known, e.Add(&entry))
		if !known {
			model = append(model, entry)
		}
	}
	return e, model
}

func TestEpoch_MatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		e, model := generateEpoch(t)
		require.Equal(t, len(model), e.View().Len())
		for number, entry := range e.View().All {
			require.True(t, model[number] == *entry && *e.Get(&entry.ID) == *entry)
			first := slices.IndexFunc(model, func(m Entry) bool { return m.NodeID == entry.NodeID })
			require.True(t, model[first] == *e.First(entry.NodeID))
		}
		require.Nil(t, e.Get(&wire.ATXID{9}))
		require.Nil(t, e.First(wire.NodeID{9}))
	})
}

func TestResolve_MatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		e, model := generateEpoch(t)
		var ids []wire.ATXID
		for range rapid.IntRange(0, 300).Draw(t, "ids") {
			ids = append(ids, randomID(t))
		}
		slices.SortFunc(ids, wire.Compare[wire.ATXID])
		var got, expected List
		for piece := range slices.Chunk(ids, 100) {
			e.Resolve(piece, &got, nil)
		}
		var found []wire.ATXID
		members := make(map[wire.NodeID]Entry)
		for _, id := range ids {
			if at := slices.IndexFunc(model, func(m Entry) bool { return m.ID == id }); at < 0 {
				expected.Missing = append(expected.Missing, id)
			} else {
				expected.Add([]uint32{uint32(at)}, model[at].Weight)
				found, members[model[at].NodeID] = append(found, id), model[at]
			}
		}
		require.Equal(t, expected, got)

		var sorted []wire.ATXID
		for piece := range e.View().Sorted(&got.Members) {
			sorted = append(sorted, piece...)
		}
		require.Equal(t, slices.Compact(found), sorted)
		var total uint64
		for member := range maps.Values(members) {
			require.Equal(t, member, *e.Member(&got.Members, member.NodeID))
			total += member.Weight
		}
		require.Equal(t, total, e.View().Weight(&got.Members)-e.Surplus(&got.Members))
	})
}

func TestCache_OnlyOpenEpochsAcceptEntries(t *testing.T) {
	c, entry := New(1), &Entry{ID: wire.ATXID{1}}
	require.False(t, c.Epoch(3).Add(entry))
	c.Open(3)
	c.Open(4)
	require.True(t, c.Epoch(3).Add(entry))
	c.Open(3)
	require.NotNil(t, c.Epoch(3).Get(&entry.ID))
	c.Evict(4)
	require.False(t, c.Epoch(3).Add(entry))
	require.Nil(t, c.Epoch(3).Get(&entry.ID))
	require.NotNil(t, c.Epoch(4))
}

func TestCache_RetainsTheTimeOfAProof(t *testing.T) {
	c := New(1)
	c.SetMalicious(wire.NodeID{1})
	c.SetProof(wire.NodeID{2}, 7)
	c.SetMalicious(wire.NodeID{2})
	require.Equal(t, map[wire.NodeID]int64{{1}: 0, {2}: 7}, c.Proofs())
	require.True(t, c.Malicious(wire.NodeID{1}))
	require.False(t, c.Malicious(wire.NodeID{3}))
}

// The documents derive the memory of a node from this size.
func TestRow_Size(t *testing.T) { require.EqualValues(t, 84, unsafe.Sizeof(row{})) }

func TestEpoch_RetainsAllFields(t *testing.T) {
	e, first := NewEpoch(1, 1), Entry{Weight: 1, BaseHeight: 2, Ticks: 3, Nonce: 1 << 63, Received: -5, Units: 6}
	entries := slices.Repeat([]Entry{first}, 6)
	entries[1].Weight++
	entries[2].BaseHeight++
	entries[3].Ticks++
	entries[4].Units++
	for i := range entries {
		entries[i].ID[31], entries[i].NodeID[31] = byte(i), byte(10+i)
		e.Add(&entries[i])
	}
	for i := range entries {
		require.Equal(t, &entries[i], e.Get(&entries[i].ID))
	}
	require.Len(t, e.view.kinds, 5)
	require.Equal(t, []wire.ATXID{{9}}, e.Missing([]wire.ATXID{entries[1].ID, {9}}))
}
