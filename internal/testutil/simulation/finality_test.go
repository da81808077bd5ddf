package simulation

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// finality returns the last layer that the APIs of a node report as final, and the layer since which it waits.
func (n *node) finality() (final, since wire.LayerID) {
	row := must(n.tables.Finality(n.net.t.Context()))
	return row.Final, row.SilentSince
}

func (n *node) final() wire.LayerID {
	final, _ := n.finality()
	return final
}

// passFinal runs some layers. No node may ever report another block as final than the one in reported.
func (w *network) passFinal(layers int, reported map[wire.LayerID]wire.BlockID) {
	for range layers {
		w.next()
		for _, n := range w.running() {
			for layer := w.genesis + 1; layer <= n.final(); layer++ {
				block := n.state.ledger.applied[layer].block
				if _, known := reported[layer]; !known {
					reported[layer] = block
				}
				require.Equal(w.t, reported[layer], block, "%v in layer %v, about layer %v", n, w.layer, layer)
			}
		}
	}
}

func (w *network) cutOff(part int, side ...*node) {
	w.do(func() {
		w.divided, w.unhealed = part != 0, true
		for _, n := range side {
			n.part = part
		}
	})
}

func (w *network) awaitFinality(limit int) {
	w.await(limit, "finality", func(n *node) bool { return n.final()+maxLag >= w.layer })
}

// Both halves have the services, so they make blocks and verify them once the ATXs of the other half have expired.
func TestFinality_NeitherHalfOfAPartitionReportsAFinalLayer(t *testing.T) {
	for _, before := range []int{shortEpoch / 2, shortEpoch, 2*shortEpoch - 2} {
		t.Run(fmt.Sprint(before), func(t *testing.T) {
			story(t, shortEpoch, func(w *network) { w.splitInHalves(before) })
		})
	}
}

func (w *network) splitInHalves(before int) {
	reported := make(map[wire.LayerID]wire.BlockID)
	w.launch(4, 4, 4, 4)
	w.passFinal(before, reported)
	split := w.layer
	w.cutOff(1, w.nodes[1], w.nodes[3])
	w.passFinal(3*w.epoch(), reported)
	w.outage(1, w.nodes[2])
	w.passFinal(w.epoch(), reported)
	for _, n := range w.nodes {
		final, since := n.finality()
		require.Greater(w.t, n.verified(), split+shortEpoch, "consensus goes on")
		require.InDelta(w.t, float64(split), float64(final), 1)
		require.InDelta(w.t, float64(split+2), float64(since), 1)
	}
	require.NotEqual(w.t, w.nodes[0].state.ledger.applied[w.layer-2], w.nodes[1].state.ledger.applied[w.layer-2])

	w.cutOff(0, w.nodes...)
	w.passFinal(6*w.epoch(), reported)
	w.awaitOneLedger(w.epoch())
	w.awaitFinality(1)
}

// The partition lasts half of the window, and contains a gap and the change of an epoch.
func TestFinality_ReturnsAfterAPartitionWithTheDefaultTiming(t *testing.T) {
	storyOf(t, 2*shortDefaultEpoch, launchDefault, func(w *network) {
		reported := make(map[wire.LayerID]wire.BlockID)
		w.launch(4, 4, 4, 4)
		w.passFinal(w.epoch()/2, reported)
		split := w.layer
		w.cutOff(1, w.nodes[1], w.nodes[3])
		w.passFinal(w.window()/2, reported)
		for _, n := range w.nodes {
			require.InDelta(w.t, float64(split), float64(n.final()), 1)
		}
		w.cutOff(0, w.nodes...)
		w.passFinal(w.window()/2, reported)
		w.awaitOneLedger(maxLag)
		w.awaitFinality(1)
	})
}

func TestFinality_FollowsTheTortoiseInAnHonestNetwork(t *testing.T) {
	for _, units := range [][]uint32{{4, 4}, {1, 1, 300}, {1, 3, 9, 27}} {
		t.Run(fmt.Sprint(units), func(t *testing.T) {
			story(t, shortEpoch, func(w *network) {
				w.launch(units...)
				w.pass(2)
				for range 4 * w.epoch() {
					w.next()
					for _, n := range w.nodes {
						require.GreaterOrEqual(w.t, n.final(), n.verified(), "%v in layer %v", n, w.layer)
					}
				}
				w.awaitFinality(1)
			})
		})
	}
}

func TestFinality_GoesOnWithoutAQuarter(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4, 4, 4)
		w.pass(w.epoch())
		w.stop(w.nodes[3])
		for range 3 * w.epoch() {
			w.next()
			require.GreaterOrEqual(w.t, w.nodes[0].final(), w.nodes[0].verified())
		}
		w.awaitFinality(1)
	})
}

func TestFinality_ReturnsWithTheWeight(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4, 4)
		w.pass(w.epoch())
		w.stop(w.nodes[2])
		w.pass(4)
		_, since := w.nodes[0].finality()
		require.Positive(w.t, since)
		w.resume(w.nodes[2])
		w.awaitFinality(w.epoch())
	})
}

func TestFinality_AfterADeparture(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4, 4)
		w.pass(w.epoch())
		w.stop(w.nodes[2])
		left := w.layer
		w.pass(3 * w.epoch())
		confirming, waiting := w.nodes[0], w.nodes[1]
		final, since := confirming.finality()
		require.LessOrEqual(w.t, final, left)

		gateway := confirming.running.connect(contract.APIService)
		confirm := func(since wire.LayerID) error {
			_, err := bus.Request(w.t.Context(), gateway, contract.ConfirmDeparture(),
				contract.DepartureRequest{Since: since})
			return err
		}
		require.ErrorIs(w.t, confirm(since-1), bus.Conflict, "it is about another wait")
		require.NoError(w.t, confirm(since))
		require.Equal(w.t, confirming.verified(), confirming.final())
		w.outage(1, confirming)

		w.passTo(since + wire.LayerID(w.window()))
		require.Greater(w.t, confirming.final()+maxLag, w.layer)
		require.LessOrEqual(w.t, waiting.final(), left, "a partition could still heal")
		w.awaitFinality(maxLag)
	})
}
