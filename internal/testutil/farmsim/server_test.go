package farmsim

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/zeebo/assert"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
)

const hardDisk = 200e6

var cores32 = forecast.CPU{Cores: 32, HashRate: 500, ScanRate: 4e9}

// gap is one of a server with 16 identities of 1 TiB on each disk.
type gap struct {
	*Server
	disks []*Disk
	// last has the time of each disk's last proof.
	last  []time.Duration
	costs [][]postdata.Cost
}

func newGap(cpu forecast.CPU, disks int) *gap {
	g := &gap{Server: NewServer(network.Mainnet().Post, cpu)}
	for range disks {
		g.disks = append(g.disks, g.AddDisk(hardDisk))
	}
	g.last, g.costs = make([]time.Duration, disks), make([][]postdata.Cost, disks)
	return g
}

// run does what a storage worker does: it begins all proofs, whose deadlines differ a little, and retries failures.
func (g *gap) run(t *testing.T, before func()) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), 96*time.Hour)
	defer cancel()
	var proofs sync.WaitGroup
	var mu sync.Mutex
	for i := range 16 * len(g.disks) {
		before()
		d := i / 16
		p := Proof{Seed: uint64(i), Units: 16, Deadline: began.Add(96*time.Hour - time.Duration(i)*time.Millisecond)}
		proofs.Go(func() {
			cost, err := g.disks[d].Prove(ctx, p)
			for err != nil && time.Since(began) < 24*time.Hour && actor.Sleep(ctx, 5*time.Second) == nil {
				cost, err = g.disks[d].Prove(ctx, p)
			}
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				g.last[d], g.costs[d] = time.Since(began), append(g.costs[d], cost)
			}
		})
		time.Sleep(10 * time.Millisecond)
	}
	proofs.Wait()
}

// excess returns by how much the last proof of some disks is later than the slowest of them has read.
func (g *gap) excess(t *testing.T, from, to int) float64 {
	var slowest time.Duration
	for d := from; d < to; d++ {
		require.Len(t, g.costs[d], 16)
		slowest = max(slowest, g.disks[d].Stats().Reading)
	}
	last := slices.Max(g.last[from:to])
	excess := float64(last)/float64(slowest) - 1
	t.Logf("last proof after %.2f h, the slowest disk reads %.2f h: %.1f %% more, with %d nonces",
		last.Hours(), slowest.Hours(), 100*excess, g.costs[from][8].Nonces)
	return excess
}

func nothing() {}

func TestServer_FinishesWithItsSlowestDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGap(cores32, 12)
		g.run(t, nothing)
		require.Less(t, g.excess(t, 0, 12), 0.05)
		require.Less(t, slices.Max(g.last), 22*time.Hour, "reading more must not be what keeps the disks busy")
		for d, disk := range g.disks {
			require.Equal(t, 1, disk.Stats().Readers)
			var bytes uint64
			var reading time.Duration
			for _, cost := range g.costs[d] {
				require.Equal(t, disk.Name, cost.Device)
				require.Positive(t, cost.K2Pow)
				require.Less(t, cost.K2Pow, 15*time.Minute, "waiting does not count")
				bytes, reading = bytes+cost.Bytes, reading+cost.Reading
			}
			require.InEpsilon(t, disk.Stats().Reading, reading, 0.02)
			require.InEpsilon(t, hardDisk, float64(bytes)/reading.Seconds(), 0.02)
		}
		rates := g.costs[0][15].Rates
		require.InEpsilon(t, hardDisk, rates.Read, 0.01)
		require.InEpsilon(t, cores32.HashRate, rates.CPU.HashRate, 0.25)
		disk := forecast.Disk{Rate: hardDisk, Units: slices.Repeat([]uint32{16}, 16)}
		f := g.model.Best(forecast.Server{CPU: cores32, Disks: slices.Repeat([]forecast.Disk{disk}, 12)})
		require.InEpsilon(t, f.Safe, slices.Max(g.last), 0.05)
	})
}

func TestServer_WithADiskAtHalfSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGap(cores32, 12)
		g.disks[11].SetRate(hardDisk / 2)
		g.run(t, nothing)
		require.Less(t, g.excess(t, 0, 12), 0.05)
		require.Less(t, g.excess(t, 0, 11), 0.05, "the others do not suffer")
	})
}

func TestServer_WithADyingDisk(t *testing.T) {
	needs.Time(t)
	for _, after := range []time.Duration{0, 2 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			g := newGap(cores32, 12)
			time.AfterFunc(after, func() { g.disks[0].SetRate(0) })
			g.run(t, nothing)
			require.Less(t, len(g.costs[0]), 2)
			require.Less(t, g.excess(t, 1, 12), 0.05)
		})
	}
}

func TestServer_ChoosesNoncesByWhatItMeasures(t *testing.T) {
	nonces := func(cpu forecast.CPU) (chosen uint32) {
		synctest.Test(t, func(t *testing.T) {
			g := newGap(cpu, 4)
			g.run(t, nothing)
			require.Less(t, g.excess(t, 0, 4), 0.1)
			chosen = g.costs[0][8].Nonces
		})
		return chosen
	}
	cpu := forecast.CPU{Cores: 8, HashRate: 100, ScanRate: 13e9}
	slow := nonces(cpu)
	require.Less(t, slow, uint32(forecast.AssumedNonces))
	cpu.RemoteHashRate = 20000
	require.Greater(t, nonces(cpu), 2*slow)
}

// The simulation must show the loss that the scheduler avoids.
func TestServer_WithASchedulerForEachProof(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGap(cores32, 1)
		g.run(t, func() { synctest.Wait(); g.Scheduler = postdata.NewScheduler(32) })
		require.Greater(t, g.excess(t, 0, 1), 0.4)
	})
}

// With 60 disks, the cores are the limit. They allow few nonces, so some proofs need several passes, and a disk with
// bad luck ends hours after the others.
func TestServer_RarelyExceedsItsSafeEstimate(t *testing.T) {
	needs.Time(t)
	const gaps, disks, perDisk, units = 50, 60, 4, 18
	load := forecast.Disk{Rate: hardDisk, Units: slices.Repeat([]uint32{units}, perDisk)}
	safe := forecast.New(network.Mainnet().Post).
		Best(forecast.Server{CPU: cores32, Disks: slices.Repeat([]forecast.Disk{load}, disks)}).Safe
	var lateDisks sync.Map
	for seed := range uint64(gaps) {
		synctest.Test(t, func(t *testing.T) {
			server := NewServer(network.Mainnet().Post, cores32)
			began := time.Now()
			var proofs sync.WaitGroup
			for i := range uint64(disks) {
				disk := server.AddDisk(hardDisk)
				for k := range uint64(perDisk) {
					p := Proof{Seed: seed<<32 | (i*perDisk+k)<<8, Units: units, Deadline: began.Add(12 * time.Hour)}
					proofs.Go(func() {
						_, err := disk.Prove(t.Context(), p)
						assert.NoError(t, err)
						if time.Since(began) > safe {
							lateDisks.Store(disk, true)
						}
					})
				}
			}
			proofs.Wait()
		})
	}
	late := 0
	for range lateDisks.Range {
		late++
	}
	t.Logf("%d of %d disks ended after the safe estimate of %v", late, gaps*disks, safe)
	require.LessOrEqual(t, late, 2*gaps*disks/1000)
}
