package consensus

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// processing processes the layers that hare did not: once it is done with a layer, or
// after zdist layers (spec 06 §14).
func (t *leadership) processing(ctx context.Context) error {
	for t.due.Sleep(ctx, actor.Never) == nil {
		if err := t.process(ctx); err != nil && ctx.Err() == nil {
			t.metrics.duties.failed.WithLabelValues("processing").Inc()
			t.deps.Log.Warn("processing layers failed", telemetry.KeyErr, err)
		}
	}
	return nil
}

func (t *leadership) process(ctx context.Context) error {
	if !t.synced.Load() {
		return nil // the syncer requests the processing of its layers
	}
	lost, err := t.engine.Progress.StateLost(ctx)
	if err != nil {
		return err
	}
	st := t.engine.Progress.Status()
	if (lost || t.engine.Progress.Behind()) && st.Processed > t.cfg.Network.EffectiveGenesis() {
		if err := t.processOne(ctx, st.Processed); err != nil {
			return err
		}
	}
	for {
		st := t.engine.Progress.Status()
		layer := st.Processed + 1
		if layer >= st.Current || t.hareLayers.Contains(layer) &&
			uint32(st.Current-layer) < t.cfg.Network.Tortoise.Zdist {
			return nil
		}
		if err := t.processOne(ctx, layer); err != nil {
			return err
		}
	}
}

func (t *leadership) processOne(ctx context.Context, layer wire.LayerID) error {
	reply, err := t.engine.Progress.Process(ctx, layer)
	t.lacks(reply.Missing)
	return err
}

// lacks has blocks fetched that the state needs. If too many requests wait, the next layer repeats
// this one.
func (t *leadership) lacks(blocks []wire.BlockID) {
	if len(blocks) == 0 {
		return
	}
	select {
	case t.missing <- blocks:
	default:
	}
}

// fetching fetches missing blocks, and has their layers processed again. What is missing then waits
// for the next layer: ballots can name stored blocks with another height, which stay missing.
func (t *leadership) fetching(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case blocks := <-t.missing:
			stored, err := t.fetchBlocks(ctx, blocks)
			if err == nil && stored {
				_, err = t.engine.Progress.Process(ctx, t.engine.Progress.Status().Processed)
			}
			if err != nil && ctx.Err() == nil {
				t.deps.Log.Warn("fetching missing blocks failed; the next layer retries", telemetry.KeyErr, err)
			}
		}
	}
}

// fetchBlocks reports whether some blocks were stored.
func (t *leadership) fetchBlocks(ctx context.Context, blocks []wire.BlockID) (bool, error) {
	request := contract.FetchRequest{
		Hashes: store.Column(blocks, func(id *wire.BlockID) wire.Hash32 { return wire.Pad32(*id) }),
	}
	t.deps.Log.Info("blocks missing", "count", len(blocks))
	fetched, err := bus.Request(ctx, t.deps.Bus, contract.Fetch(wire.HintBlock), request)
	return slices.Contains(fetched.Outcomes, contract.FetchStored), err
}
