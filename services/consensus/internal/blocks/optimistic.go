package blocks

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// addWaiting stores a plan until the state has the layer below it. If there are too many, the
// lowest layer is released: the state is past it, or will not reach it.
func (w *Worker) addWaiting(p waiting) {
	w.waiting[p.plan.Layer] = p
	if len(w.waiting) > maxWaiting {
		w.dropPlan(slices.Min(slices.Collect(maps.Keys(w.waiting))))
	}
}

// dropPlan drops a layer's plan; hare is done with the layer.
func (w *Worker) dropPlan(layer wire.LayerID) {
	delete(w.waiting, layer)
	w.deps.HareLayers.Remove(layer)
}

// executeWaiting executes the layers after the last applied one, as long as their plans
// wait here. It stops at the first error.
func (w *Worker) executeWaiting(ctx context.Context) error {
	end := w.deps.BeginStep("executing blocks")
	defer end()
	for len(w.waiting) > 0 {
		last, ok, err := w.deps.DB.LastApplied(ctx)
		if err != nil {
			return err
		}
		if !ok {
			last = w.params.EffectiveGenesis()
		}
		next, ok := w.nextPlan(last)
		if !ok {
			return nil
		}
		if err := w.execute(ctx, next); err != nil {
			return err
		}
	}
	return nil
}

// nextPlan returns the plan of the layer after the last applied one, or of that one itself if
// it was executed here and not adopted. It releases other layers that the state has
// reached: votes or a certificate decided them.
func (w *Worker) nextPlan(last wire.LayerID) (waiting, bool) {
	for layer, p := range w.waiting {
		executedHere := layer == last && p.started
		if layer <= last && !executedHere {
			w.dropPlan(layer)
		}
	}
	if p, ok := w.waiting[last]; ok {
		return p, true
	}
	p, ok := w.waiting[last+1]
	return p, ok
}

// execute makes a block by executing its plan. A plan that the state refuses is dropped;
// other errors are retried.
func (w *Worker) execute(ctx context.Context, p waiting) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	layer := p.plan.Layer
	p.started = true
	w.waiting[layer] = p
	reply, err := w.deps.Engine.AdoptOptimistic(ctx, p.plan.Block().InnerBlock, w.inclusionEvents(p.parts))
	if err != nil {
		if isRefusal(err) {
			w.dropPlan(layer)
			w.deps.Metrics.countOutput(asNoOutput)
		}
		return err
	}
	w.deps.Metrics.countOutput(asExecuted)
	defer w.dropPlan(layer)
	return w.finish(ctx, layer, reply.ID, p.parts)
}

func isRefusal(err error) bool {
	return errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest)
}
