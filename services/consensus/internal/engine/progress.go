package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Process counts the votes up to a layer and makes the state follow (spec 06 §12.2). A
// repeat changes nothing. A layer that has not started is an error.
func (e *Engine) Process(ctx context.Context, layer wire.LayerID) (contract.ProcessReply, error) {
	return e.ProcessAll(ctx, layer, layer)
}

// ProcessAll is Process for the layers from first to last, which costs little more than for one.
func (e *Engine) ProcessAll(ctx context.Context, first, last wire.LayerID) (contract.ProcessReply, error) {
	if err := e.checkStarted(last); err != nil {
		return contract.ProcessReply{}, err
	}
	e.processing.Lock()
	defer e.processing.Unlock()
	reply, err := e.process(ctx, first, last)
	e.behind.Store(err != nil || e.hasLostLayers)
	return reply, err
}

// Behind reports whether the last attempt to process a layer failed, so that the state
// may lack layers that count as processed.
func (e *Engine) Behind() bool { return e.behind.Load() }

// process counts the votes, updates the state, and marks the layers as processed. The caller holds processing.
func (e *Engine) process(ctx context.Context, first, last wire.LayerID) (contract.ProcessReply, error) {
	if err := e.index.load(ctx, e.params.Epoch(last)); err != nil {
		return contract.ProcessReply{}, err
	}
	if err := e.Follow(ctx); err != nil {
		return contract.ProcessReply{}, err
	}
	e.mu.Lock()
	// Skip the layers that are processed already, but always count the last one again.
	first = min(max(first, e.mesh.Processed()+1), last)
	e.evict(e.tortoise.TallyAll(first, last))
	for layer := first; layer <= last; layer++ {
		e.mesh.Advance(layer)
	}
	e.processed.Store(uint32(e.mesh.Processed()))
	e.lastVerified = e.tortoise.Verified()
	updates := slicesx.Map(e.tortoise.Updates(), (*tortoise.LayerResult).Update)
	e.mu.Unlock()
	e.observeVoters()
	missing, err := e.updateState(ctx, updates)
	if err != nil {
		return contract.ProcessReply{}, fmt.Errorf("process layer %d: %w", last, err)
	}
	missing = e.blocksToFetch(missing)
	// The mark is stored last: after a crash a marked layer needs no further work.
	err = e.commitFinal(ctx, e.silence.watch, func(tx db.Queries) error {
		if err := tx.MergeDigests(ctx, first, last); err != nil {
			return err
		}
		if err := tx.DeleteExecuting(ctx, last); err != nil {
			return err
		}
		return tx.SetProcessed(ctx, first, last)
	})
	if err != nil {
		return contract.ProcessReply{}, err
	}
	e.deps.Costs.Layers.Add(float64(last - first + 1))
	status := e.Status()
	return contract.ProcessReply{
		Processed: status.Processed, Verified: status.Verified, InState: status.InState, Missing: missing,
	}, nil
}

// Status is the node's progress.
type Status struct {
	Current, Processed, Verified, InState wire.LayerID
	// LastVerified is Verified as of the last processed layer. Verified itself goes back for a moment whenever the node
	// votes, because the tortoise then expects the ballots of a layer that have not arrived yet.
	LastVerified wire.LayerID
	// Final is the last layer that the APIs report as final.
	Final wire.LayerID
	// LastBlock is the highest layer with an applied block; 0 if there was none yet.
	LastBlock wire.LayerID
	// Waiting is for how many layers a ballot has been waiting for its epoch's beacon,
	// without which this node cannot vote; 0 if none waits.
	Waiting uint32
}

// Status returns the node's progress.
func (e *Engine) Status() Status {
	e.mu.RLock()
	defer e.mu.RUnlock()
	status := Status{
		Current: e.currentLayer(), Processed: e.mesh.Processed(), LastVerified: e.lastVerified,
		Verified: e.tortoise.Verified(), InState: e.mesh.InState(), Final: e.final, LastBlock: e.lastBlockLayer,
	}
	if counting := e.tortoise.Status(); counting.Retriable > 0 {
		status.Waiting = uint32(max(status.Current, counting.RetriableSince)-counting.RetriableSince) + 1
	}
	return status
}
