package finality_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/finality"
)

const (
	// day and slots are the layers of an epoch and the slots of a layer in a launched network.
	day, slots = 288, 50
	// hdist is the number of layers after which the tortoise verifies what half of the weight has voted for.
	hdist = 10
)

// shapes returns the weights of some networks.
func shapes() map[string][]uint64 {
	var halving []uint64
	for weight := uint64(1 << 20); weight > 0; weight /= 2 {
		halving = append(halving, weight)
	}
	return map[string][]uint64{
		"one": equal(1), "three": equal(3), "twenty": equal(20), "crowd": equal(2000), "halving": halving,
		"whale": append(equal(5), 1e6), "whale and crowd": append(equal(1000), 6e5),
	}
}

func TestWatch_LuckNeverHolds(t *testing.T) {
	for name, weights := range shapes() {
		for _, size := range [][2]uint32{{4, 1}, {4, slots}, {12, 2}, {12, slots}, {day, 1}, {day, slots}} {
			t.Run(fmt.Sprint(name, size), func(t *testing.T) {
				require.Zero(t, newNetwork(1, size[0], size[1], weights).pass(5*day))
			})
		}
	}
}

func TestWatch_ChangesOfTheWeightNeverHold(t *testing.T) {
	changes := map[string]func(*network){
		"newcomers":   func(n *network) { n.add(equal(3 * len(n.identities))) },
		"large farm":  func(n *network) { n.add([]uint64{100 * n.total}) },
		"slower PoET": func(n *network) { n.change(len(n.identities), func(i *identity) { i.weight -= i.weight / 2 }) },
		"faster PoET": func(n *network) { n.change(len(n.identities), func(i *identity) { i.weight *= 4 }) },
		"visitor": func(n *network) {
			n.identities = append(n.identities, identity{weight: 10 * n.total, isSilent: true})
		},
		"malfeasance": func(n *network) {
			n.change(len(n.identities)/2, func(i *identity) { i.isSilent, i.isMalicious = true, true })
		},
	}
	for shape, weights := range shapes() {
		for name, change := range changes {
			t.Run(shape+", "+name, func(t *testing.T) {
				n := newNetwork(2, 48, slots, weights)
				n.pass(70)
				change(n)
				require.Zero(t, n.pass(4*48))
			})
		}
	}
}

func TestWatch_TheLimitIsAThird(t *testing.T) {
	for _, c := range []struct {
		all, leaving int
		waits        bool
	}{{3, 1, true}, {4, 1, false}, {30, 10, true}, {31, 10, false}, {2000, 800, true}, {2000, 400, false}} {
		t.Run(fmt.Sprint(c.leaving, " of ", c.all), func(t *testing.T) {
			n := newNetwork(3, day, slots, equal(c.all))
			n.pass(day + 20)
			n.change(c.leaving, leave)
			n.pass(3 * day)
			require.Equal(t, c.waits, n.since() > 0)
		})
	}
}

// A half can verify layers after hdist layers, or as soon as the ATXs of the other half have expired.
func TestWatch_AHalfHoldsBeforeItVerifies(t *testing.T) {
	for _, count := range []int{2, 4, 50, 2000, 40_000} {
		for _, after := range []int{day / 2, day + 7, 2*day - 3, 2 * day} {
			if count > day*slots && after < day {
				continue // identities with one slot are missed only in the epoch after their first ballot
			}
			t.Run(fmt.Sprint(count, " after ", after), func(t *testing.T) {
				n := newNetwork(4, day, slots, equal(count))
				n.pass(after)
				n.change(count/2, leave)
				n.pass(hdist - 1)
				require.Equal(t, day+hdist, n.pass(day+hdist))
				_, share := n.watch.Waiting()
				require.InDelta(t, 0.5, share, 0.17)
			})
		}
	}
}

func split(count int) *network {
	n := newNetwork(5, 48, slots, equal(count))
	n.pass(70)
	n.change(count/2, leave)
	n.pass(3 * 48)
	return n
}

func TestWatch_NewWeightDoesNotReplaceSilentWeight(t *testing.T) {
	for _, count := range []int{4, 2000} {
		n := split(count)
		n.add(equal(2 * count))
		n.change(count, func(i *identity) { i.weight *= 10 })
		require.Equal(t, 3*48, n.pass(3*48))
	}
}

func TestWatch_WaitsUntilTheWeightVotesForThisHistory(t *testing.T) {
	for _, count := range []int{4, 50, 2000} {
		n := split(count)
		n.change(count/2, func(i *identity) { *i = identity{weight: 1000, disagrees: true} })
		require.Equal(t, 2*48, n.pass(2*48))
		n.change(count/2, func(i *identity) { i.disagrees = false })
		n.pass(2 * hdist)
		require.Zero(t, n.pass(3*48))
	}
}

func TestWatch_EvictionEndsOnlyTheWaitThatIsTooOld(t *testing.T) {
	n := split(4)
	n.evicted = n.since() - 1
	require.Equal(t, 1, n.pass(1))
	n.evicted++
	require.Zero(t, n.pass(48))

	n = split(4)
	n.change(3, func(i *identity) { i.isSilent = true })
	n.pass(hdist)
	n.evicted = n.since()
	require.Equal(t, 48, n.pass(48), "the remaining two have split since")
}

func TestWatch_FindsASilenceInTheLayersThatANodeSyncs(t *testing.T) {
	n := newNetwork(6, 48, slots, equal(4))
	for layer := range 5 * 48 {
		if layer == 70 {
			n.change(2, leave)
		}
		n.vote()
	}
	n.observe()
	require.Positive(t, n.since())
}

func TestWatch_ContinuesFromWhatWasStored(t *testing.T) {
	n := split(50)
	since, share := n.watch.Waiting()
	stored := n.watch.Encode()
	n.pass(5)
	var err error
	n.watch, err = finality.Decode(48, stored)
	require.NoError(t, err)
	_, storedShare := n.watch.Waiting()
	require.InDelta(t, share, storedShare, 0)
	require.Equal(t, 48, n.pass(48))
	require.Equal(t, since, n.since())
	n.change(25, func(i *identity) { *i = identity{weight: 1000} })
	n.pass(48 + hdist)
	require.False(t, n.watch.Holds())

	_, err = finality.Decode(48, stored[:len(stored)-1])
	require.Error(t, err)
}

func TestWatch_FollowsASampleOfALargeNetwork(t *testing.T) {
	n := newNetwork(7, 48, slots, slices.Concat(equal(100_000), []uint64{1e7}))
	require.Zero(t, n.pass(3*48))
	require.InEpsilon(t, 15_000, n.watch.Voters(), 0.1)
}

// BenchmarkMainnet measures a layer of a network with 5.4 million identities.
func BenchmarkMainnet(b *testing.B) {
	const layers = 4032
	n := newNetwork(8, layers, slots, equal(5_400_000))
	for range layers {
		n.vote()
		if n.layer%64 == 63 {
			n.observe()
			clear(n.ballots)
		}
	}
	for b.Loop() {
		require.Zero(b, n.pass(1))
	}
	b.ReportMetric(float64(n.watch.Voters()), "voters")
	b.ReportMetric(float64(len(n.watch.Encode())), "stored-bytes")
}
