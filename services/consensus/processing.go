package consensus

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// runProcessing processes the layers that hare did not: once it is done with a layer, or
// after zdist layers (spec 06 §14).
func (t *leadership) runProcessing(ctx context.Context) error {
	for t.processingDue.Sleep(ctx, actor.Never) == nil {
		err := t.process(ctx)
		health.Report(ctx, t.deps.Log, "processing layers", err)
		if err != nil && ctx.Err() == nil {
			t.metrics.duties.failed.WithLabelValues("processing").Inc()
		}
	}
	return nil
}

// process repeats the last processed layer if the state has not followed it. It then processes the past layers, up to
// the first one that hare may still decide.
func (t *leadership) process(ctx context.Context) error {
	if !t.synced.Load() {
		return nil // the syncer requests the processing of its layers
	}
	lost, err := t.engine.StateLost(ctx)
	if err != nil {
		return err
	}
	status := t.engine.Status()
	stateLags := lost || t.engine.Behind()
	if stateLags && status.Processed > t.cfg.Network.EffectiveGenesis() {
		if err := t.processBatch(ctx, status.Processed, status.Processed); err != nil {
			return err
		}
	}
	for {
		status := t.engine.Status()
		last := t.endOfBatch(status.Processed, status.Current)
		if last == status.Processed {
			return nil
		}
		if err := t.processBatch(ctx, status.Processed+1, last); err != nil {
			return err
		}
	}
}

// maxBatch limits the missed layers that are processed together, because the duties of the current layer wait for them.
const maxBatch = 256

// endOfBatch returns the last layer of the next batch, or processed if no layer is due.
func (t *leadership) endOfBatch(processed, current wire.LayerID) wire.LayerID {
	end := min(current, processed+1+maxBatch)
	last := processed
	for layer := processed + 1; layer < end; layer++ {
		hareMayDecide := t.hareLayers.Contains(layer) && uint32(current-layer) < t.cfg.Network.Tortoise.Zdist
		if hareMayDecide {
			break
		}
		last = layer
	}
	return last
}

func (t *leadership) processBatch(ctx context.Context, first, last wire.LayerID) error {
	endStep := t.beginStep("processing a layer")
	defer endStep()
	reply, err := t.engine.ProcessAll(ctx, first, last)
	t.requestBlocks(reply.Missing)
	return err
}

// requestBlocks has blocks fetched that the state needs. If too many requests wait, the next layer repeats
// this one.
func (t *leadership) requestBlocks(blocks []wire.BlockID) {
	if len(blocks) == 0 {
		return
	}
	select {
	case t.blocksToFetch <- blocks:
	default:
	}
}

// runBlockFetching fetches missing blocks, and has their layers processed again. What is missing then waits
// for the next layer: ballots can name stored blocks with another height, which stay missing.
func (t *leadership) runBlockFetching(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case blocks := <-t.blocksToFetch:
			stored, err := t.fetchBlocks(ctx, blocks)
			if err == nil && stored {
				_, err = t.engine.Process(ctx, t.engine.Status().Processed)
			}
			t.health.Within(2*t.cfg.Network.LayerDuration).Attempt(health.WorkFailing, "fetching missing blocks", err)
			if err != nil && ctx.Err() == nil {
				t.deps.Log.Warn("fetching missing blocks failed; the next layer retries", telemetry.KeyErr, err)
			}
		}
	}
}

// fetchBlocks reports whether some blocks were stored.
func (t *leadership) fetchBlocks(ctx context.Context, blocks []wire.BlockID) (bool, error) {
	request := contract.FetchRequest{
		Hashes: slicesx.Map(blocks, func(id *wire.BlockID) wire.Hash32 { return wire.Pad32(*id) }),
	}
	t.deps.Log.Info("blocks missing", "count", len(blocks))
	fetched, err := bus.Request(ctx, t.deps.Bus, contract.Fetch(wire.HintBlock), request)
	return slices.Contains(fetched.Outcomes, contract.FetchStored), err
}
