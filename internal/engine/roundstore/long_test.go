package roundstore

import (
	"context"
	"encoding/binary"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/poet"
)

// given is a layer of which only the first nodes were computed. The others are
// arbitrary: this does not matter unless a proof opens a leaf below them.
type given struct {
	width  uint64
	worked []byte
}

func (g given) Width() uint64 { return g.width }

func (g given) Node(index uint64) (node poet.Node, err error) {
	if at := index * uint64(nodeSize); at < uint64(len(g.worked)) {
		copy(node[:], g.worked[at:])
	} else {
		binary.BigEndian.PutUint64(node[:], index)
	}
	return node, nil
}

// longRound is a finished round with an odd number of leaves, of which only the first
// subtrees were computed. The proof opens one leaf, which must be in one of these
// subtrees.
func longRound(t testing.TB, dir FS, leaves, subtrees uint64) *Round {
	t.Helper()
	const stored = poet.DefaultStoredLayer
	r := &Round{cfg: Config{Statement: make([]byte, statementSize), SecurityParam: 1}.withDefaults(), dir: dir}
	work, err := poet.NewWork(r.cfg.Statement, stored)
	require.NoError(t, err)
	layers := make([]poet.Layer, stored+1)
	for layer := range layers {
		layers[layer] = given{width: leaves >> layer}
	}
	layers[stored] = given{width: leaves >> stored, worked: work.Advance(subtrees<<stored, nil)}
	require.NoError(t, r.openLayer(0))
	require.NoError(t, r.importWork(poet.RoundState{Statement: r.cfg.Statement, Leaves: leaves}, layers))

	// The root determines which leaf is opened, and the last label changes the root.
	end := r.work.Checkpoint()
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
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r, err := Open(dir, Config{Statement: make([]byte, statementSize), SecurityParam: 1})
	require.NoError(t, err)
	require.Equal(t, leaves, r.Leaves())
	proof, err := r.Prove(context.Background(), 1)
	require.NoError(t, err)
	runtime.ReadMemStats(&after)
	require.NoError(t, r.Close())
	require.Equal(t, leaves, proof.LeafCount)
	require.Equal(t, diskOfWork(leaves, poet.DefaultStoredLayer)+diskOfProof(&proof), onDisk(t, path))
	return after.TotalAlloc - before.TotalAlloc
}

// mostMemory limits the memory for opening and proving a round of any length.
const mostMemory = 8 << 20

func TestRound_ProvesWithLittleMemory(t *testing.T) {
	const leaves = 1<<30 + 1 // four hours of work
	path := t.TempDir()
	dir, err := Dir(path)
	require.NoError(t, err)
	require.NoError(t, longRound(t, dir, leaves, 16).Close())
	require.Less(t, finishLong(t, path, leaves), uint64(mostMemory))
}

// BenchmarkMainnetRound opens and proves a round of two weeks that is on disk. A real
// proof opens 150 leaves instead of one, which takes 149 times s/subtree more of
// processor time.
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
		work, err := poet.NewWork(r.cfg.Statement, poet.DefaultStoredLayer)
		require.NoError(b, err)
		work.Advance(1<<poet.DefaultStoredLayer, nil)
		b.ReportMetric(time.Since(began).Seconds(), "s/subtree")
		require.NoError(b, r.Discard())
		b.StartTimer()
	}
}
