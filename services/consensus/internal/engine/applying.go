package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// updateState plans the changes to the state and executes the plan.
func (e *Engine) updateState(ctx context.Context, updates []mesh.Update) ([]wire.BlockID, error) {
	missing, err := e.applyLost(ctx)
	if err != nil || len(missing) > 0 {
		return missing, err
	}
	if len(updates) == 0 {
		return nil, nil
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
		health.Of(e.deps.Log).Event(health.Finding{Code: health.StateReverted})
	}
	for steps := range slices.Chunk(plan.Steps, maxSteps) {
		if err := e.apply(ctx, steps); err != nil {
			return nil, err
		}
	}
	return plan.Missing, plan.Err
}

// appliedLayers are the state's applied layers (mesh.Applied).
type appliedLayers struct {
	blocks map[wire.LayerID]wire.BlockID
	last   wire.LayerID
}

// Block implements mesh.Applied.
func (m appliedLayers) Block(l wire.LayerID) (wire.BlockID, bool) {
	id, ok := m.blocks[l]
	return id, ok
}

// Last implements mesh.Applied.
func (m appliedLayers) Last() wire.LayerID { return m.last }

// readApplied reads which blocks the state has applied from a layer on, and its last layer.
func (e *Engine) readApplied(ctx context.Context, from wire.LayerID) (appliedLayers, error) {
	rows, err := e.deps.DB.AppliedFrom(ctx, from)
	if err != nil {
		return appliedLayers{}, err
	}
	applied := appliedLayers{blocks: make(map[wire.LayerID]wire.BlockID, len(rows)), last: e.genesis}
	for _, row := range rows {
		applied.blocks[row.Layer] = row.Block
	}
	last, ok, err := e.deps.DB.LastApplied(ctx)
	if ok {
		applied.last = last
	}
	return applied, err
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
	wasFinal := e.final > to
	e.final = min(e.final, to)
	e.lastBlockLayer = min(e.lastBlockLayer, to)
	e.mu.Unlock()
	e.deps.Log.Warn("layers reverted", "to", to, "were_final", wasFinal)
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
	if err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return markTx(ctx, tx, steps[:done]) }); err != nil {
		return errors.Join(failure, err)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := range steps[:done] {
		step := &steps[i]
		if step.Verified {
			_, effects := e.tortoise.OnApplied(step.Layer, step.Opinion)
			e.evict(effects)
		}
		e.recordApplied(step.Layer, step.Block)
	}
	return failure
}

// execute makes the state execute the steps that require it, several in a request. It returns how many steps are done,
// also after an error.
func (e *Engine) execute(ctx context.Context, steps []mesh.Step) (done int, err error) {
	for ; done < len(steps); done++ {
		if !steps[done].Execute {
			continue
		}
		request := executeRequest(steps[done:])
		reply, err := bus.Request(ctx, e.deps.Bus, contract.Execute(), request)
		refused := errors.Is(err, bus.BadRequest) || errors.Is(err, bus.NotFound)
		if refused && len(request.Next) > 0 {
			// The cause may be in a later layer, which must not hold back the first one.
			request.Next = nil
			reply, err = bus.Request(ctx, e.deps.Bus, contract.Execute(), request)
		}
		if err != nil {
			return done, fmt.Errorf("apply layer %d: %w", request.Layer, err)
		}
		done += min(int(reply.Next), len(request.Next)) // skip the later layers that were executed too
	}
	return done, nil
}

// executeRequest requests the first step, and the layers that are to be executed right after it.
func executeRequest(steps []mesh.Step) contract.ExecuteRequest {
	r := contract.ExecuteRequest{Layer: steps[0].Layer, Block: steps[0].Block}
	for i := 1; i < len(steps); i++ {
		consecutive := steps[i].Layer == steps[i-1].Layer+1
		if !steps[i].Execute || !consecutive {
			break
		}
		r.Next = append(r.Next, steps[i].Block)
	}
	return r
}

// markTx stores what was decided about layers that the state has applied.
func markTx(ctx context.Context, tx db.Queries, steps []mesh.Step) error {
	if err := tx.SetHashes(ctx, steps...); err != nil {
		return err
	}
	return tx.SetValidity(ctx, steps)
}

// recordApplied records that the state has a layer. The caller holds mu.
func (e *Engine) recordApplied(layer wire.LayerID, id wire.BlockID) {
	e.mesh.Applied(layer)
	if !wire.IsZero(id) {
		e.lastBlockLayer = max(e.lastBlockLayer, layer)
	}
}
