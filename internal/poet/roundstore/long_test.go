package roundstore

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/heaptest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// storeNodes writes the stored layer of a round, and returns its checkpoint. The nodes after the worked ones are
// arbitrary: this does not matter unless a proof opens a leaf below them.
func storeNodes(t testing.TB, r *Round, leaves uint64, worked []byte) poet.Checkpoint {
	end := poet.Checkpoint{Statement: r.cfg.Statement, StoredLayer: poet.DefaultStoredLayer, Leaves: leaves}
	require.NoError(t, r.openLayer(0))
	file := bufio.NewWriterSize(io.NewOffsetWriter(r.layer, 0), readSize)
	var parked [64]poet.Node
	for ; r.written < end.StoredNodes(); r.written++ {
		var node poet.Node
		binary.BigEndian.PutUint64(node[:], r.written)
		worked = worked[copy(node[:], worked):]
		file.Write(node[:]) // Flush returns the error
		layer := end.StoredLayer
		for index := r.written; index&1 == 1; index, layer = index>>1, layer+1 {
			node = sha256.Sum256(slices.Concat(end.Statement, parked[layer][:], node[:]))
		}
		parked[layer] = node
	}
	require.NoError(t, file.Flush())
	for layer, node := range parked {
		if leaves>>layer&1 == 1 {
			end.Parked = append(end.Parked, node)
		}
	}
	return end
}

// longRound is a finished round with an odd number of leaves, of which only the first
// subtrees were computed. The proof opens one leaf, which must be in one of these
// subtrees.
func longRound(t testing.TB, dir FS, leaves, subtrees uint64) *Round {
	t.Helper()
	const stored = poet.DefaultStoredLayer
	r := &Round{cfg: Config{Statement: make([]byte, statementSize), SecurityParam: 1}.withDefaults(), dir: dir}
	work, err := poet.ResumeWork(poet.Checkpoint{Statement: r.cfg.Statement, StoredLayer: stored})
	require.NoError(t, err)
	end := storeNodes(t, r, leaves, work.Advance(subtrees<<stored, nil))

	// The root determines which leaf is opened, and the last label changes the root.
	for opened := leaves; opened >= subtrees<<stored; {
		last := &end.Parked[0]
		binary.BigEndian.PutUint64(last[:], binary.BigEndian.Uint64(last[:])+1)
		r.work, err = poet.ResumeWork(end)
		require.NoError(t, err)
		root, _ := r.work.Root()
		opened = poet.OpenedLeaves(root[:], leaves, 1)[0]
	}
	require.NoError(t, r.Checkpoint())
	return r
}

// finishLong opens the files of a long round again, as after a crash, and proves it.
func finishLong(t testing.TB, path string, leaves uint64) (allocated uint64) {
	t.Helper()
	dir, err := Dir(path)
	require.NoError(t, err)
	var r *Round
	var proof wire.PoetProof
	allocated = heaptest.Allocated(func() {
		r, err = Open(dir, Config{Statement: make([]byte, statementSize), SecurityParam: 1})
		require.NoError(t, err)
		require.Equal(t, leaves, r.Leaves())
		proof, err = r.Prove(context.Background(), 1)
		require.NoError(t, err)
	})
	require.NoError(t, r.Close())
	require.Equal(t, leaves, proof.LeafCount)
	require.Equal(t, diskOfWork(leaves, poet.DefaultStoredLayer)+diskOfProof(&proof), onDisk(t, path))
	return allocated
}

// mostMemory limits the memory for opening and proving a round of any length.
const mostMemory = 8 << 20

func TestRound_ProvesWithLittleMemory(t *testing.T) {
	needs.Time(t)
	const leaves = 1<<30 + 1 // four hours of work
	path := t.TempDir()
	dir, err := Dir(path)
	require.NoError(t, err)
	require.NoError(t, longRound(t, dir, leaves, 16).Close())
	require.Less(t, finishLong(t, path, leaves), uint64(mostMemory))
}

// BenchmarkMainnetRound opens and proves a round of two weeks that is on disk. A real
// proof opens 150 leaves instead of one, which takes 149 times s/subtree more of
// CPU time.
func BenchmarkMainnetRound(b *testing.B) {
	const leaves, subtrees = 80_000*14*24*60*60 + 1, 64
	for b.Loop() {
		b.StopTimer()
		path := b.TempDir()
		dir, err := Dir(path)
		require.NoError(b, err)
		r := longRound(b, dir, leaves, subtrees)
		size := onDisk(b, path)
		require.Less(b, size, int64(2*gigabyte))
		b.StartTimer()
		allocated := finishLong(b, path, leaves)
		b.StopTimer()
		require.Less(b, allocated, uint64(mostMemory))
		b.ReportMetric(float64(size)/gigabyte, "GB-on-disk")
		b.ReportMetric(float64(allocated)/(1<<20), "MiB-allocated")
		began := time.Now()
		work, err := poet.ResumeWork(poet.Checkpoint{Statement: r.cfg.Statement, StoredLayer: poet.DefaultStoredLayer})
		require.NoError(b, err)
		work.Advance(1<<poet.DefaultStoredLayer, nil)
		b.ReportMetric(time.Since(began).Seconds(), "s/subtree")
		require.NoError(b, r.Discard())
		b.StartTimer()
	}
}
