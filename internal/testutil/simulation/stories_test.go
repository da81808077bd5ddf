package simulation

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

var epochLayers = flag.Uint("epoch", 48, "layers in an epoch of TestPartition_WithTheDefaultTiming; 4032 is unscaled")

// story runs a launched network whose daily epochs are scaled to some layers.
func story(t *testing.T, layers uint32, play func(*network)) {
	storyOf(t, layers, launchDaily, play)
}

// storyWithEachTiming runs a story with daily epochs, and with the default timing.
func storyWithEachTiming(t *testing.T, layers uint32, play func(*network)) {
	t.Parallel()
	t.Run("daily", func(t *testing.T) { story(t, layers, play) })
	t.Run("default", func(t *testing.T) { storyOf(t, max(layers, shortDefaultEpoch), launchDefault, play) })
}

func storyOf(t *testing.T, layers uint32, options launch.Options, play func(*network)) {
	needs.Time(t)
	t.Parallel()
	inNetwork(t, *first, launchedParams(t, layers, options), play)
}

// passTo runs the network up to the end of a layer.
func (w *network) passTo(layer wire.LayerID) { w.pass(int(layer) - int(w.layer)) }

// emptyLayers counts the layers without a block after one.
func (n *node) emptyLayers(after wire.LayerID) (count int) {
	for layer := after + 1; layer <= n.net.layer; layer++ {
		if wire.IsZero(n.state.ledger.applied[layer].block) {
			count++
		}
	}
	return count
}

// The outages cover the end of the PoET's round, the deadline for its proof, the start of the next round, which is also
// the time of the beacon, and the change of the epoch. In the scaled default timing, each lasts 14 hours.
func TestOutage_OfAnHourCostsAtMostAnother(t *testing.T) {
	for name, down := range map[string]int{"services": 2, "all": 4} {
		t.Run(name, func(t *testing.T) {
			storyWithEachTiming(t, day, func(w *network) {
				w.launch(4, 4, 2, 3)
				calendar := atx.CalendarOf(&w.params)
				moments := []time.Time{
					calendar.RoundEnds(2), calendar.ProofDeadline(2), calendar.RoundStart(3), calendar.EpochStart(3),
				}
				slices.SortFunc(moments, time.Time.Compare)
				for _, moment := range moments {
					w.passTo(w.calendar.LayerAt(moment) - 1 - hour/2)
					w.outage(hour, w.nodes[:down]...)
					waited := w.awaitPayments(hour)
					w.awaitOneLedger(hour - waited)
				}
				for _, i := range w.everyone {
					require.EqualValues(w.t, 2, i.published)
					require.EqualValues(w.t, 3, i.registration.publish)
				}
			})
		})
	}
}

func TestOutage_OfAThirdEmptiesNoLayer(t *testing.T) {
	story(t, day, func(w *network) {
		w.launch(4, 4, 4)
		w.pass(2)
		w.stop(w.nodes[2])
		since := w.layer
		w.pass(121)
		last := w.layer
		w.awaitOneLedger(hour)
		require.Equal(w.t, w.nodes[0].emptyLayers(last), w.nodes[0].emptyLayers(since))
	})
}

func TestGrowth_RevertsNoBlock(t *testing.T) {
	const layers = 40
	// The ATX of a farm with a hundred times the weight arrives in time, or within the epoch in which it votes.
	for _, after := range []int{layers / 2, layers + 4, layers + 20} {
		t.Run(fmt.Sprint(after), func(t *testing.T) {
			story(t, layers, func(w *network) {
				w.launch(4, 4)
				farm := w.newcomer()
				w.resume(farm)
				w.pass(after)
				w.do(func() { farm.running.publishATX(farm.addIdentity(100*w.onlineUnits()), 2) })
				w.passTo(w.params.FirstLayer(4))
				w.outage(1, w.nodes[1])
				w.resume(w.newcomer())
				w.awaitPayments(layers)
				require.Empty(w.t, w.nodes[0].state.reverted)
			})
		})
	}
}

// Nothing is verified for three epochs more than the window. Nodes restart, prune and join meanwhile.
func TestVisitor_StopsPaymentsOnlyForItsEpoch(t *testing.T) {
	storyWithEachTiming(t, shortEpoch, func(w *network) {
		w.launch(4, 4)
		w.do(func() { w.nodes[1].retainEpochs = 2 })
		w.outage(1, w.nodes[1])
		w.outsider(uint32(2*(w.window()/w.epoch()+4))*w.onlineUnits(), 2)
		w.passTo(w.params.FirstLayer(4))
		w.awaitPayments(int(w.params.EligibilityConfidence) + 2)
		w.pass(w.window() + w.epoch())
		require.Less(w.t, w.verified(), w.params.FirstLayer(4))
		w.outage(1, w.nodes[1])
		w.resume(w.newcomer())
		w.awaitPayments(hour)
		w.awaitOneLedger(5 * w.epoch())
		require.Empty(w.t, w.nodes[0].state.reverted)
	})
}

// Both halves make blocks and verify them. They differ in more layers than one ballot can correct.
func TestPartition_OfAWeekHeals(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4, 4, 4)
		w.pass(w.epoch())
		w.partition(7*w.epoch(), w.nodes[1], w.nodes[3])
		require.Greater(w.t, w.verified()+maxLag, w.layer)
		w.awaitPayments(3 * w.epoch())
		w.awaitOneLedger(7 * w.epoch())
	})
}

// A week is half of the default epoch, so it matters where the partition begins: it may contain the gap, the beacon or
// the change of the epoch. The summary of a new network promises half of the window, which is two weeks.
func TestPartition_WithTheDefaultTiming(t *testing.T) {
	epoch := int(*epochLayers)
	for name, side := range map[string][]int{"halves": {1, 3}, "services": {0, 1}} {
		for _, c := range []struct{ after, weeks int }{{1, 1}, {3, 1}, {5, 1}, {7, 1}, {3, 2}, {7, 2}} {
			t.Run(fmt.Sprintf("%s/%d weeks after %d eighths", name, c.weeks, c.after), func(t *testing.T) {
				storyOf(t, uint32(epoch), launchDefault, func(w *network) {
					w.launch(4, 4, 4, 4)
					w.pass(c.after * epoch / 8)
					length := c.weeks * epoch / 2
					require.LessOrEqual(w.t, length, w.window()/2)
					w.partition(length, slicesx.Map(side, func(i *int) *node { return w.nodes[*i] })...)
					waited := w.awaitPayments(length)
					w.awaitOneLedger(length - waited)
				})
			})
		}
	}
}

// Three fifths of the weight publish ATXs and never vote, so that hare fails for longer than the window.
func TestBallots_HaveABaseAfterHareHasFailedForLong(t *testing.T) {
	storyWithEachTiming(t, shortEpoch, func(w *network) {
		w.launch(4, 4)
		for range w.window()/w.epoch() + 6 {
			w.pass(w.epoch() / 2)
			w.outsider(w.onlineUnits()*3/2, w.params.Epoch(w.layer))
			w.pass(w.epoch() / 2)
		}
		w.awaitPayments(2 * w.epoch())
		w.awaitOneLedger(w.epoch())
	})
}

// The first ballot after the pause builds on one that is more than two windows old. The newcomer first finds only a
// peer without a bootstrap server.
func TestJoin_AfterAPauseOfSeveralWindows(t *testing.T) {
	storyWithEachTiming(t, shortEpoch, func(w *network) {
		w.launch(1, 1, 8)
		w.pass(w.epoch())
		w.outage(3*w.window(), w.nodes...)
		w.awaitPayments(3 * w.epoch())
		w.pass(w.window() + 2*w.epoch())
		w.stop(w.nodes[0], w.nodes[1])
		w.resume(w.newcomer())
		w.pass(w.epoch() / 2)
		w.resume(w.nodes[0], w.nodes[1])
		w.awaitOneLedger(2 * w.epoch())
	})
}
