package simulation

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// story runs a launched network with epochs of some layers.
func story(t *testing.T, layers uint32, play func(*network)) {
	storyOf(t, layers, launchStrict, play)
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
// the time of the beacon, and the change of the epoch.
func TestOutage_OfAnHourCostsAtMostAnother(t *testing.T) {
	for name, down := range map[string]int{"services": 2, "all": 4} {
		t.Run(name, func(t *testing.T) {
			story(t, day, func(w *network) {
				w.launch(4, 4, 2, 3)
				for quarter := range wire.LayerID(4) {
					w.passTo(w.genesis + (quarter+1)*day/4 - hour/2)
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

// Nothing is verified for seventeen epochs, which is longer than the window. Nodes restart, prune and join meanwhile.
func TestVisitor_StopsPaymentsOnlyForItsEpoch(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4)
		w.do(func() { w.nodes[1].retainEpochs = 2 })
		w.outage(1, w.nodes[1])
		w.outsider(36*w.onlineUnits(), 2)
		w.passTo(w.params.FirstLayer(4))
		w.awaitPayments(int(w.params.EligibilityConfidence) + 2)
		w.pass(w.window() + w.epoch())
		require.Less(w.t, w.verified(), w.params.FirstLayer(4))
		w.outage(1, w.nodes[1])
		w.resume(w.newcomer())
		w.awaitPayments(hour)
		w.awaitOneLedger(w.window())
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

// Three fifths of the weight publish ATXs and never vote, so that hare fails for longer than the window.
func TestBallots_HaveABaseAfterHareHasFailedForLong(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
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
	story(t, shortEpoch, func(w *network) {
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
