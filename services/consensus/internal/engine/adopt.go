package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// AdoptOutput adopts the output of local hare in a layer: the block, or nil for an empty
// layer. It stores the block, registers the output with the certifier and the tortoise,
// and publishes events that the layer is approved and which proposals it includes (spec
// 06 §10.6, §12.4). A repeat only publishes the events again. Call Process afterwards.
func (e *Engine) AdoptOutput(
	ctx context.Context, layer wire.LayerID, output *wire.Block, included []*events.Proposal,
) (id wire.BlockID, err error) {
	if err := e.checkStarted(layer); err != nil {
		return id, err
	}
	e.processing.Lock()
	defer e.processing.Unlock()
	if output != nil {
		id = output.ID()
		result, err := bus.Request(ctx, e.deps.Bus, contract.StoreBlock(), *output)
		if err != nil {
			return id, fmt.Errorf("store block %s: %w", id, err)
		}
		if result.Action != validation.Accept {
			return id, fmt.Errorf("store block %s: %s %s %s", id, result.Action, result.Rule, result.Detail)
		}
	}
	return id, e.adopt(ctx, layer, id, included)
}

// AdoptOptimistic executes a layer's plan and adopts the resulting block as the output of
// local hare. No layer is processed in between: the tortoise would make the state revert
// a block that it does not know.
func (e *Engine) AdoptOptimistic(
	ctx context.Context, plan wire.InnerBlock, included []*events.Proposal,
) (contract.OptimisticReply, error) {
	if err := e.checkStarted(plan.LayerIndex); err != nil {
		return contract.OptimisticReply{}, err
	}
	e.processing.Lock()
	defer e.processing.Unlock()
	err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.InsertExecuting(ctx, plan.LayerIndex) })
	if err != nil {
		return contract.OptimisticReply{}, err
	}
	reply, err := bus.Request(ctx, e.deps.Bus, contract.ExecuteOptimistic(), contract.OptimisticRequest{Block: plan})
	if err != nil {
		return reply, fmt.Errorf("execute layer %d: %w", plan.LayerIndex, err)
	}
	return reply, e.adopt(ctx, plan.LayerIndex, reply.ID, included)
}

// adoptInterrupted adopts the block of a layer that the state executed ahead while an
// earlier process died: otherwise the tortoise would have it reverted.
//
// It also adopts the blocks of all layers that the state applied and consensus does not
// know, because its tables were restored from an older backup: votes may decide
// otherwise.
func (e *Engine) adoptInterrupted(ctx context.Context, stored *storedHistory) error {
	layers, err := e.deps.DB.Executing(ctx)
	if err != nil {
		return err
	}
	// One layer ahead is normal after an optimistic execution, and Executing lists that one.
	if stored.applied > stored.processed+1 {
		if stored.applied > stored.processed+maxSteps { // a crash leaves at most maxSteps layers unmarked
			e.deps.Log.Error("state is ahead of consensus; its blocks count as hare's output until votes decide",
				"processed", stored.processed, "in_state", stored.applied)
		}
		for layer := stored.processed + 1; layer <= stored.applied; layer++ {
			layers = append(layers, layer)
		}
	}
	for _, layer := range layers {
		if layer <= stored.processed {
			continue
		}
		if err := e.adoptApplied(ctx, layer); err != nil {
			return fmt.Errorf("adopt executed layer %d: %w", layer, err)
		}
	}
	return nil
}

// adoptApplied makes the block that the state applied in a layer the output of hare, if
// there is a block and no output yet.
func (e *Engine) adoptApplied(ctx context.Context, layer wire.LayerID) error {
	applied, err := e.readApplied(ctx, layer)
	if err != nil {
		return err
	}
	id, ok := applied.Block(layer)
	rows, err := e.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return err
	}
	hasBlock := ok && !wire.IsZero(id)
	hasOutput := len(rows) > 0
	if !hasBlock || hasOutput {
		return nil
	}
	blocks, err := e.deps.DB.BlocksBetween(ctx, layer, layer)
	if err != nil {
		return err
	}
	e.mu.Lock()
	for i := range blocks {
		e.tortoise.OnBlock(blocks[i].Vote())
	}
	e.mu.Unlock()
	return e.adopt(ctx, layer, id, nil)
}

// adopt registers an output and publishes its events. The processing lock is held.
func (e *Engine) adopt(ctx context.Context, layer wire.LayerID, id wire.BlockID, included []*events.Proposal) error {
	// The tortoise must know a block before it learns that hare chose it.
	if err := e.Follow(ctx); err != nil {
		return err
	}
	if err := e.Certificates.register(ctx, layer, id); err != nil {
		e.deps.Log.Warn("registering hare output with the certifier failed", telemetry.KeyLayer, layer,
			telemetry.KeyBlock, id, telemetry.KeyErr, err)
	}
	published := []events.Body{&events.LayerUpdate{Layer: layer, Status: events.LayerApproved}}
	for _, p := range included {
		published = append(published, p)
	}
	return e.Certificates.adoptOutput(ctx, layer, id, published...)
}

// ImportLayer adopts what is known about a layer: hare's output or a certificate, and the
// weak coin. A layer that has not started is an error.
func (e *Engine) ImportLayer(ctx context.Context, data contract.LayerData) (validation.Result, error) {
	if err := e.checkStarted(data.Layer); err != nil {
		return validation.Result{}, err
	}
	e.processing.Lock()
	defer e.processing.Unlock()
	if err := e.Follow(ctx); err != nil {
		return validation.Result{}, err
	}
	if data.Coin != nil {
		if err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
			return tx.SetCoin(ctx, data.Layer, *data.Coin)
		}); err != nil {
			return validation.Result{}, err
		}
		e.mu.Lock()
		e.tortoise.OnWeakCoin(data.Layer, *data.Coin)
		e.mu.Unlock()
	}
	switch {
	case data.Certificate != nil:
		return e.Certificates.adoptFetched(ctx, data.Layer, data.Certificate)
	case data.Output != nil:
		return validation.Result{Action: validation.Accept}, e.Certificates.adoptOutput(ctx, data.Layer, *data.Output)
	}
	return validation.Result{Action: validation.Accept}, nil
}
