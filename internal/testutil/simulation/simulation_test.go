package simulation

import (
	"flag"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	seeds = flag.Int("seeds", 50, "number of simulated networks")
	first = flag.Uint64("first", 1, "seed of the first simulated network")
	trace = flag.Bool("trace", false, "print what the nodes of the simulation do")
)

// regressions are seeds after the first 50 that have failed.
var regressions = []uint64{64, 67, 71, 78, 85, 88, 99, 100, 2093, 2129, 2262, 2276, 2278, 2281, 2311, 2756, 2853}

func TestSimulation(t *testing.T) {
	list := regressions
	if testing.Short() {
		list, *seeds = nil, min(*seeds, 10)
	}
	if *first != 1 || *seeds != 50 {
		list = nil // selected by hand
	}
	for i := range *seeds {
		list = append(list, *first+uint64(i))
	}
	for _, seed := range list {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newNetwork(t, seed)
			w.trace = *trace
			w.populate()
			w.simulate()
		})
	}
}

// The same seed gives the same run.
func TestNetwork_IsReproducible(t *testing.T) {
	var digests [2]wire.Hash32
	for i := range digests {
		w := newNetwork(t, 7)
		w.populate()
		w.simulate()
		digests[i] = w.digest
	}
	require.Equal(t, digests[0], digests[1])
}

// The memory of the protocol packages does not grow with the number of layers.
func TestNetwork_MemoryIsBounded(t *testing.T) {
	w := newNetwork(t, 1)
	w.populate()
	w.found(w.nodes)
	memory := func() (sum int) {
		for _, n := range w.nodes {
			sum += size(n.memory)
		}
		return sum
	}
	half := 3 * int(w.params.Tortoise.WindowSize)
	w.agree(half)
	before := memory()
	w.agree(half)
	require.InEpsilon(t, before, memory(), 0.1)
}
