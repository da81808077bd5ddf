package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// lost are layers from first to last that the state applied and does not have any more,
// because another client reverted it, or its tables were restored from an older backup.
// Consensus marks a layer after the state has applied it, and clears the mark before it
// reverts, so that a mark above the state's last layer has no other cause.
type lost struct{ first, last wire.LayerID }

func (l lost) isEmpty() bool { return l.first > l.last }

// maxMissing limits the blocks that are fetched at a time.
const maxMissing = 256

// StateLost reports whether the state lacks layers that it had applied. The next Process
// applies them again.
func (e *Engine) StateLost(ctx context.Context) (bool, error) {
	l, err := e.readLost(ctx)
	return !l.isEmpty(), err
}

func (e *Engine) readLost(ctx context.Context) (lost, error) {
	ends, err := e.deps.DB.AppliedEnds(ctx)
	if err != nil || ends.InState == nil {
		return lost{first: 1}, err
	}
	return lost{first: *ends.InState + 1, last: ends.Marked}, nil
}

// applyLost applies lost layers again, with the blocks that consensus's rows name, and
// returns the blocks whose bodies were lost too. The processing lock is held.
func (e *Engine) applyLost(ctx context.Context) (missing []wire.BlockID, err error) {
	layers, err := e.readLost(ctx)
	e.hasLostLayers = err == nil && !layers.isEmpty()
	if !e.hasLostLayers {
		return nil, err
	}
	e.deps.Log.Error("state lost layers that it had applied; applying them again",
		"applied", layers.last, "in_state", layers.first-1, "missing", layers.last-layers.first+1)
	e.mu.Lock()
	e.mesh.Reverted(layers.first - 1)
	e.lastBlockLayer = min(e.lastBlockLayer, layers.first-1)
	e.mu.Unlock()
	e.rereadBlocks()
	rows, err := e.deps.DB.ValidityFrom(ctx, layers.first)
	if err != nil {
		return nil, err
	}
	decisions := make(map[wire.LayerID][]db.Validity)
	for _, d := range rows {
		decisions[d.Layer] = append(decisions[d.Layer], d)
	}
	for layer := layers.first; layer <= layers.last && len(missing) < maxMissing; layer++ {
		update, err := e.readDecided(ctx, layer, decisions[layer])
		if err != nil {
			return nil, err
		}
		if missing = append(missing, update.Missing()...); len(missing) > 0 {
			continue // all that is missing is fetched at once
		}
		if err := e.applyAgain(ctx, layer, update.FirstValid()); err != nil {
			return nil, fmt.Errorf("apply lost layer %d again: %w", layer, err)
		}
	}
	if len(missing) > 0 {
		e.deps.Log.Error("blocks of lost layers are not stored and have to come from peers; if none has them, "+
			"restore a newer backup of state or recover from a checkpoint", "count", len(missing),
			telemetry.KeyBlock, missing[0])
		return missing, nil
	}
	e.hasLostLayers = false
	e.deps.Log.Warn("lost layers applied again", telemetry.KeyLayer, layers.last)
	return nil, nil
}

// readDecided returns what is stored about a layer's blocks, with the tortoise's decisions.
func (e *Engine) readDecided(
	ctx context.Context, layer wire.LayerID, decisions []db.Validity,
) (update mesh.Update, err error) {
	update.Layer = layer
	stored, err := e.deps.DB.BlocksBetween(ctx, layer, layer)
	if err != nil {
		return update, err
	}
	for i := range stored {
		update.Blocks = append(update.Blocks, mesh.Block{ID: stored[i].ID, Flags: mesh.Data})
	}
	for _, d := range decisions {
		flag := mesh.Invalid
		if d.Valid {
			flag = mesh.Valid
		}
		update.Add(d.Block, flag)
	}
	rows, err := e.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return update, err
	}
	if output, ok := block.Output(rows); ok && !wire.IsZero(output) {
		update.Add(output, mesh.Hare)
	}
	return update, nil
}

// applyAgain makes the state apply a layer whose marks are stored.
func (e *Engine) applyAgain(ctx context.Context, layer wire.LayerID, id wire.BlockID) error {
	if _, err := bus.Request(ctx, e.deps.Bus, contract.Execute(),
		contract.ExecuteRequest{Layer: layer, Block: id}); err != nil {
		return err
	}
	e.deps.Costs.LayersLost.Inc()
	const lost = "The state service lost {count} applied {layer|layers} and reapplied {it|them}"
	health.Of(e.deps.Log).Event(health.Finding{Code: health.RecordsRepaired, Subject: lost})
	e.mu.Lock()
	isFinal := layer <= e.final
	e.recordApplied(layer, id)
	e.mu.Unlock()
	if !isFinal {
		return nil
	}
	// Users were told that the layer was reverted, so tell them that it is applied again.
	return e.deps.DB.Write(ctx, func(tx db.Queries) error {
		return e.emitTx(ctx, tx, &events.LayerUpdate{Layer: layer, Status: events.LayerApplied})
	})
}
