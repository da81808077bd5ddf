package simulation

import (
	"flag"
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	netparams "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	seeds = flag.Int("seeds", 5, "number of simulated networks")
	first = flag.Uint64("first", 1, "seed of the first simulated network")
	trace = flag.Bool("trace", false, "print what the nodes of the simulation do")
)

// strictFrom is by the seed. Half of the networks have the rules of go-spacemesh, a quarter the strict rules, and a
// quarter switches to those after two epochs with ballots.
var strictFrom = []wire.EpochID{0, 1, 0, 4}

// A network has little data and thousands of goroutines, whose stacks each collection scans.
func TestMain(m *testing.M) {
	debug.SetGCPercent(600)
	m.Run()
}

func TestSimulation(t *testing.T) {
	needs.Time(t)
	for i := range uint64(*seeds) {
		seed := *first + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			params := networkParams()
			if from := strictFrom[seed%uint64(len(strictFrom))]; from > 0 {
				params.RuleVersions = netparams.RuleSchedule{{Epoch: from, Version: netparams.StrictRules}}
			}
			if len(params.RuleVersions) > 0 {
				params.Beacon.RoundsNumber = 0
			}
			inNetwork(t, seed, params, func(w *network) {
				w.populate()
				w.simulate()
			})
		})
	}
}

// The same seed gives the same network and the same faults.
func TestNetwork_SeedDeterminesFaults(t *testing.T) {
	var stories [2][]string
	for i := range stories {
		inNetwork(t, 2, networkParams(), func(w *network) {
			w.populate()
			w.simulate()
			stories[i] = w.story
		})
	}
	require.NotEmpty(t, stories[0])
	require.Equal(t, stories[0], stories[1])
}

// The memory of consensus does not grow with the number of layers.
func TestNetwork_MemoryIsBounded(t *testing.T) {
	needs.Time(t)
	inNetwork(t, 2, networkParams(), func(w *network) {
		w.populate()
		w.found(w.nodes)
		memory := func() (sum int) {
			for _, n := range w.nodes {
				sum += size(n.running.registry) // a collector refers to the service
			}
			return sum
		}
		half := 3 * int(w.params.Tortoise.WindowSize)
		w.agree(half)
		before := memory()
		require.Greater(w.t, before, 10_000, "the tortoise must be counted")
		w.agree(half)
		w.t.Logf("%d elements, then %d", before, memory())
		require.InEpsilon(w.t, before, memory(), 0.1)
	})
}
