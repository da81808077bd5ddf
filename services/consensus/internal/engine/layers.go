package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/mesh"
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
	e.behind.Store(err != nil || e.incomplete)
	return reply, err
}

// Behind reports whether the last attempt to process a layer failed, so that the state
// may lack layers that count as processed.
func (e *Engine) Behind() bool { return e.behind.Load() }

func (e *Engine) process(ctx context.Context, first, last wire.LayerID) (contract.ProcessReply, error) {
	if err := e.index.load(ctx, e.params.Epoch(last)); err != nil {
		return contract.ProcessReply{}, err
	}
	if err := e.Follow(ctx); err != nil {
		return contract.ProcessReply{}, err
	}
	e.mu.Lock()
	first = min(max(first, e.mesh.Processed()+1), last)
	for layer := first; layer <= last; layer++ {
		e.evict(e.tortoise.Tally(layer))
		e.mesh.Advance(layer)
	}
	e.processed.Store(uint32(e.mesh.Processed()))
	updates := meshUpdates(e.tortoise.Updates())
	e.mu.Unlock()
	missing, err := e.carryOut(ctx, updates)
	if err != nil {
		return contract.ProcessReply{}, fmt.Errorf("process layer %d: %w", last, err)
	}
	missing = e.unknown(missing)
	// The mark is stored last: after a crash a marked layer needs no further work.
	err = e.deps.DB.Write(ctx, func(tx db.Queries) error {
		if err := tx.MergeDigests(ctx, first, last); err != nil {
			return err
		}
		return tx.SetProcessed(ctx, first, last)
	})
	if err != nil {
		return contract.ProcessReply{}, err
	}
	e.deps.Costs.Layers.Add(float64(last - first + 1))
	s := e.Status()
	return contract.ProcessReply{
		Processed: s.Processed, Verified: s.Verified, InState: s.InState, Missing: missing,
	}, nil
}

// unknown adds blocks that the tortoise does not report: those whose layers did not change, and certified ones for
// which this node would still vote.
func (e *Engine) unknown(missing []wire.BlockID) []wire.BlockID {
	e.mu.RLock()
	defer e.mu.RUnlock()
	missing = slices.Concat(missing, e.tortoise.Unknown(maxMissing))
	for layer, id := range e.awaited {
		if layer+wire.LayerID(e.params.Tortoise.Hdist) > e.current() {
			missing = append(missing, id)
		}
	}
	seen := make(map[wire.BlockID]bool)
	return slices.DeleteFunc(missing, func(id wire.BlockID) (again bool) {
		again, seen[id] = seen[id], true
		return again
	})
}

// checkStarted fails for layers of the future: the tortoise allocates memory for every layer up
// to the highest one.
func (e *Engine) checkStarted(layer wire.LayerID) error {
	if current := e.current(); layer > current {
		return bus.Errorf(bus.BadRequest, "layer %d has not started, the current layer is %d", layer, current)
	}
	return nil
}

// carryOut plans the changes to the state and executes the plan.
func (e *Engine) carryOut(ctx context.Context, updates []mesh.Update) ([]wire.BlockID, error) {
	if missing, err := e.applyLost(ctx); err != nil || len(missing) > 0 || len(updates) == 0 {
		return missing, err
	}
	applied, err := e.readApplied(ctx, updates[0].Layer)
	if err != nil {
		return nil, err
	}
	plan := e.mesh.Process(updates, applied)
	if plan.Revert {
		if err := e.revert(ctx, plan.RevertTo); err != nil {
			return nil, err
		}
	}
	for steps := range slices.Chunk(plan.Steps, maxSteps) {
		if err := e.apply(ctx, steps); err != nil {
			return nil, err
		}
	}
	return plan.Missing, plan.Err
}

// markers are the state's applied layers (mesh.Applied).
type markers struct {
	blocks map[wire.LayerID]wire.BlockID
	last   wire.LayerID
}

// Block implements mesh.Applied.
func (m markers) Block(l wire.LayerID) (wire.BlockID, bool) {
	id, ok := m.blocks[l]
	return id, ok
}

// Last implements mesh.Applied.
func (m markers) Last() wire.LayerID { return m.last }

func (e *Engine) readApplied(ctx context.Context, from wire.LayerID) (markers, error) {
	rows, err := e.deps.DB.AppliedFrom(ctx, from)
	if err != nil {
		return markers{}, err
	}
	m := markers{blocks: make(map[wire.LayerID]wire.BlockID, len(rows)), last: e.genesis}
	for _, row := range rows {
		m.blocks[row.Layer] = row.Block
	}
	last, ok, err := e.deps.DB.LastApplied(ctx)
	if ok {
		m.last = last
	}
	return m, err
}

// revert makes the state revert to a layer. The marks of the layers above are cleared
// first, so that a crash leaves marks only for layers that the state has.
func (e *Engine) revert(ctx context.Context, to wire.LayerID) error {
	if err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.ClearHashes(ctx, to) }); err != nil {
		return err
	}
	if _, err := bus.Request(ctx, e.deps.Bus, contract.Revert(), contract.RevertRequest{To: to}); err != nil {
		return fmt.Errorf("revert to layer %d: %w", to, err)
	}
	e.mu.Lock()
	e.mesh.Reverted(to)
	e.lastBlock = min(e.lastBlock, to)
	e.mu.Unlock()
	e.deps.Log.Warn("layers reverted", "to", to)
	return nil
}

// maxSteps is how many layers the state may execute before their marks are stored.
const maxSteps = 128

// apply executes layers where the plan requires it, stores their marks, and reports verified layers
// to the tortoise. After an error, this is done for the layers before it.
func (e *Engine) apply(ctx context.Context, steps []mesh.Step) error {
	done, failure := e.execute(ctx, steps)
	if done == 0 {
		return failure
	}
	if err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return e.markTx(ctx, tx, steps[:done]) }); err != nil {
		return errors.Join(failure, err)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := range steps[:done] {
		s := &steps[i]
		if s.Verified {
			_, effects := e.tortoise.OnApplied(s.Layer, s.Opinion)
			e.evict(effects)
		}
		e.applied(s.Layer, s.Block)
	}
	return failure
}

// execute returns the number of steps that the state has executed.
func (e *Engine) execute(ctx context.Context, steps []mesh.Step) (done int, err error) {
	for ; done < len(steps); done++ {
		if !steps[done].Execute {
			continue
		}
		r := executeRequest(steps[done:])
		reply, err := bus.Request(ctx, e.deps.Bus, contract.Execute(), r)
		if len(r.Next) > 0 && (errors.Is(err, bus.BadRequest) || errors.Is(err, bus.NotFound)) {
			r.Next = nil // state is of an older release, or a later layer lacks something
			reply, err = bus.Request(ctx, e.deps.Bus, contract.Execute(), r)
		}
		if err != nil {
			return done, fmt.Errorf("apply layer %d: %w", r.Layer, err)
		}
		done += min(int(reply.Next), len(r.Next))
	}
	return done, nil
}

// executeRequest requests the first step, and the layers that are to be executed right after it.
func executeRequest(steps []mesh.Step) contract.ExecuteRequest {
	r := contract.ExecuteRequest{Layer: steps[0].Layer, Block: steps[0].Block}
	for i := 1; i < len(steps) && steps[i].Execute && steps[i].Layer == steps[i-1].Layer+1; i++ {
		r.Next = append(r.Next, steps[i].Block)
	}
	return r
}

// markTx stores what was decided about layers that the state has applied.
func (e *Engine) markTx(ctx context.Context, tx db.Queries, steps []mesh.Step) error {
	if err := tx.SetHashes(ctx, steps...); err != nil {
		return err
	}
	if err := tx.SetValidity(ctx, steps); err != nil {
		return err
	}
	var verified []events.Body
	for i := range steps {
		if steps[i].Verified {
			verified = append(verified, &events.LayerUpdate{Layer: steps[i].Layer, Status: events.LayerApplied})
		}
	}
	return e.emitTx(ctx, tx, verified...)
}

// applied records that the state has a layer. The lock is held.
func (e *Engine) applied(layer wire.LayerID, id wire.BlockID) {
	e.mesh.Applied(layer)
	if !wire.IsZero(id) {
		e.lastBlock = max(e.lastBlock, layer)
	}
}

func meshUpdates(results []tortoise.LayerResult) []mesh.Update {
	updates := make([]mesh.Update, len(results))
	for i := range results {
		r := &results[i]
		updates[i] = mesh.Update{Layer: r.Layer, Verified: r.Verified, Opinion: r.Opinion}
		for _, b := range r.Blocks {
			updates[i].Blocks = append(updates[i].Blocks, mesh.Block{ID: b.Header.ID, Flags: b.Flags()})
		}
	}
	return updates
}
