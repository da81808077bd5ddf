package tortoise

import (
	"encoding/binary"
	"flag"
	"iter"
	"math/rand"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

var storedLayers = flag.Int("layers", windowLayers, "layers of BenchmarkMainnet; a start reads up to 8064")

const mainnetBallots = 1340 // in a layer

// formula is an index that needs no memory: the ID of an ATX has its values.
type formula struct{}

func (formula) ATX(_ wire.EpochID, id wire.ATXID) (ATX, bool) {
	n := binary.LittleEndian.Uint64(id[:])
	return ATX{Node: wire.NodeID(id), Weight: 40_000 + n%1000, Height: 300_000 + n%500}, true
}

func (f formula) atxs(yield func(ATX) bool) {
	for n := range uint64(windowLayers * mainnetBallots) {
		var id wire.ATXID
		binary.LittleEndian.PutUint64(id[:], n)
		if atx, _ := f.ATX(0, id); !yield(atx) {
			return
		}
	}
}

func (f formula) Heights(wire.EpochID) []uint64 {
	heights := make([]uint64, 0, windowLayers*mainnetBallots)
	for atx := range f.atxs {
		heights = append(heights, atx.Height)
	}
	return heights
}

// digested is a disk with the digests of a history in which all ballots are first ones.
type digested struct {
	*disk
	digests map[wire.LayerID][]byte
	decoded []Ballot
}

func (d *digested) ATXs(wire.EpochID) iter.Seq[ATX] { return formula{}.atxs }

func (d *digested) Ballots(layer wire.LayerID) []Ballot {
	d.decoded, d.err = DecodeDigest(d.decoded[:0], layer, d.digests[layer])
	return d.decoded
}

func newDigested(b *testing.B, p Params, layers int) *digested {
	d := &digested{disk: newDisk(), digests: make(map[wire.LayerID][]byte)}
	d.index = formula{}
	rng, ballots := rand.New(rand.NewSource(1)), make([]Ballot, mainnetBallots)
	opinion := wire.Opinion{Hash: OpinionHash(nil, false, nil)}
	for layer := p.EffectiveGenesis + 1; layer <= p.EffectiveGenesis+wire.LayerID(layers); layer++ {
		for i := range ballots {
			ballots[i] = Ballot{Opinion: opinion.Hash, Votes: opinion.Votes, Proofs: 1, EpochData: &EpochData{Slots: 1}}
			rng.Read(ballots[i].ID[:])
			rng.Read(ballots[i].ATX[:8])
		}
		var err error
		d.digests[layer], err = EncodeDigest(ballots)
		require.NoError(b, err)
		block := []wire.Vote{{ID: wire.BlockID(ballots[0].ID), LayerID: layer, Height: 290_000}}
		opinion = wire.Opinion{
			Hash: OpinionHash(&opinion.Hash, false, block), Votes: wire.Votes{Base: ballots[0].ID, Support: block},
		}
		d.blocks[layer], d.hare[layer], d.valid[block[0].ID], d.opinions[layer] = block, block[0].ID, true, opinion.Hash
		d.beacons[layer.Epoch(p.LayersPerEpoch)], d.applied, d.counted = wire.Beacon{}, layer, layer
	}
	delete(d.valid, d.hare[d.counted]) // no ballot has voted on it
	return d
}

func cpuSeconds() float64 {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}

// BenchmarkMainnet restores 5.4 million ballots, encodes votes, and counts all votes in full. It
// includes neither the database nor the look-ups in the index of ATXs.
func BenchmarkMainnet(b *testing.B) {
	d := newDigested(b, mainnet(), *storedLayers)
	for b.Loop() {
		var t *Tortoise
		before := heap()
		measure := func(unit string, f func()) {
			began := cpuSeconds()
			f()
			b.ReportMetric(cpuSeconds()-began, unit)
		}
		measure("restore-cpu-s", func() { t, d.err = Restore(mainnet(), formula{}, d) })
		require.NoError(b, d.err)
		require.Equal(b, d.counted-1, t.Verified())
		b.ReportMetric(float64(heap()-before)/1e6, "window-MB")
		measure("gc-cpu-s", runtime.GC)
		measure("votes-cpu-s", func() {
			t.Tally(d.counted + 1)
			_, d.err = t.EncodeVotes(d.counted + 1)
		})
		require.NoError(b, d.err)
		measure("full-cpu-s", t.becomeFull)
	}
}
