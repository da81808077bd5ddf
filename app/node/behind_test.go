package node_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/replay"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// replayedNode replays a recorded network to a node with real services.
type replayedNode struct {
	*testing.T
	source   history.Source
	clock    *replay.Clock
	arrivals *replay.Arrivals
	url      string
	// window overrides the tortoise's window size, in layers; 0 is the network's.
	window uint32
	node   *node.Node
}

func newReplayedNode(t *testing.T) *replayedNode {
	t.Helper()
	src, err := historyfile.Open(t.Context(), "../../testdata/recordings/fastnet-hare3-atx1", nil)
	require.NoError(t, err)
	t.Cleanup(func() { src.Close() })
	return &replayedNode{
		T: t, source: src, clock: new(replay.Clock),
		arrivals: new(replay.Arrivals), url: storetest.URL(t, node.Schemas()...),
	}
}

// start runs the named services; without names, all of them.
func (h *replayedNode) start(services ...string) {
	h.Helper()
	params := h.source.Params()
	if h.window > 0 {
		params.Tortoise.WindowSize, params.Tortoise.HistoricalWindows = h.window, nil
	}
	var err error
	h.node, err = node.Start(h.Context(), node.Config{
		DatabaseURL: storetest.Services(h, h.url), Network: params, Seed: make([]byte, 32), Targets: services,
		Now: h.clock.Now, Received: h.arrivals.Received,
	})
	require.NoError(h, err)
}

func (h *replayedNode) stop() {
	h.Helper()
	h.node.Stop(context.WithoutCancel(h.Context()))
}

// follow replays the recording up to a layer, and compares the node's results with it,
// state roots included.
func (h *replayedNode) follow(to wire.LayerID) {
	h.Helper()
	report, err := replay.Run(h.Context(), replay.Config{
		Source: h.source, Target: h.node, Clock: h.clock, Arrivals: h.arrivals, StopAt: to,
	})
	require.NoError(h, err)
	require.Zero(h, report.Differences)
	require.Equal(h, to, report.LastLayer)
}

// revert reverts layers in state, as a stray request or a restored backup does.
func (h *replayedNode) revert(to wire.LayerID) {
	h.Helper()
	caller, err := h.node.Connect(contract.ConsensusService)
	require.NoError(h, err)
	defer caller.Close()
	_, err = bus.Request(h.Context(), caller, contract.Revert(), contract.RevertRequest{To: to})
	require.NoError(h, err)
	last, _, err := state.LastApplied(h.Context(), h.node.DB())
	require.NoError(h, err)
	require.Equal(h, to, last)
}

func (h *replayedNode) roots() []state.Applied {
	h.Helper()
	applied, err := state.AppliedBetween(h.Context(), h.node.DB(), 0, state.Latest)
	require.NoError(h, err)
	return applied
}

// If state lost layers, consensus has them executed again, with the same state roots.
func TestState_CatchesUpWithConsensus(t *testing.T) {
	needs.Time(t)
	const reached = 40
	params := network.Fastnet()
	for _, left := range []wire.LayerID{reached - 1, reached - 20, params.EffectiveGenesis()} {
		for _, running := range []bool{true, false} {
			t.Run(fmt.Sprintf("left=%d,running=%t", left, running), func(t *testing.T) {
				t.Parallel()
				h := newReplayedNode(t)
				h.start()
				defer func() { h.stop() }()
				h.follow(reached)
				before := h.roots()
				if !running {
					h.stop()
					h.start(contract.ActivationService, contract.StateService)
				}
				h.revert(left)
				if !running {
					h.stop()
					h.start()
				}
				h.follow(reached + 1)
				require.Equal(t, before, h.roots()[:len(before)])
				h.follow(50)
			})
		}
	}
}

// Layers before the tortoise's window are executed again as their rows say.
func TestState_CatchesUpFromBeforeTortoiseWindow(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	h := newReplayedNode(t)
	h.window = 12
	h.start()
	defer func() { h.stop() }()
	h.follow(40)
	before := h.roots()
	params := h.source.Params()
	h.revert(params.EffectiveGenesis())
	h.follow(41)
	require.Equal(t, before, h.roots()[:len(before)])
}
