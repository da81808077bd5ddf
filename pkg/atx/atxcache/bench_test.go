package atxcache

import (
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// mainnetATXs is the size of mainnet's largest epoch.
const mainnetATXs = 5_400_000

// randomEpoch returns a table of n ATXs with weight 1, a multiple of 500, and the set of all.
func randomEpoch(n int) (*Epoch, *Set) {
	e, all, random := NewEpoch(4, 1), new(Set), rand.NewChaCha8([32]byte{})
	var batch [500]Entry
	for e.View().Len() < n {
		for i := range batch {
			batch[i].Weight = 1
			random.Read(batch[i].ID[:])
			random.Read(batch[i].NodeID[:])
		}
		e.AddAll(len(batch), func(i int) *Entry { return &batch[i] },
			func(*Entry) { all.Add(uint32(e.View().Len() - 1)) })
	}
	return e, all
}

func heap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestResolve_Largest(t *testing.T) {
	needs.Suite(t)
	before := heap()
	e, all := randomEpoch(wire.MaxActiveSet)
	var l List
	var last wire.ATXID
	for piece := range e.View().Sorted(all) {
		for _, id := range piece {
			if wire.Compare(last, id) >= 0 {
				t.Fatalf("%s is not after %s", id, last)
			}
			last = id
		}
		e.Resolve(piece, &l, nil)
	}
	require.Empty(t, l.Missing)
	require.EqualValues(t, wire.MaxActiveSet, l.Weight)
	require.Less(t, heap()-before, int64(108*wire.MaxActiveSet), "bytes")
	require.Equal(t, e.View().Len(), l.Members.Len())
}

func BenchmarkMainnet(b *testing.B) {
	var e *Epoch
	var all *Set
	b.Run("Add", func(b *testing.B) {
		before := heap()
		for b.Loop() {
			e, all = randomEpoch(mainnetATXs)
		}
		b.ReportMetric(float64(heap()-before)/mainnetATXs, "B/ATX")
	})
	if e == nil {
		e, all = randomEpoch(mainnetATXs)
	}
	ids := make([]wire.ATXID, 0, mainnetATXs)
	b.Run("Sorted", func(b *testing.B) {
		for b.Loop() {
			ids = ids[:0]
			for piece := range e.View().Sorted(all) {
				ids = append(ids, piece...)
			}
		}
	})
	b.Run("Resolve", func(b *testing.B) {
		for b.Loop() {
			e.Resolve(ids, new(List), nil)
		}
	})
	b.Run("Weight", func(b *testing.B) {
		for b.Loop() {
			e.View().Weight(all)
		}
	})
}
