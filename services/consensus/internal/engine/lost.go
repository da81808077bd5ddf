package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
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

func (l lost) none() bool { return l.first > l.last }

// maxMissing limits the blocks that are fetched at a time.
const maxMissing = 256

// StateLost reports whether the state lacks layers that it had applied. The next Process
// applies them again.
func (p *Progress) StateLost(ctx context.Context) (bool, error) {
	l, err := p.readLost(ctx)
	return !l.none(), err
}

func (p *Progress) readLost(ctx context.Context) (lost, error) {
	// The mark first: a revert by consensus in between then looks like a loss, which
	// applyLost does not confirm.
	marked, err := p.deps.DB.LastFollowed(ctx)
	if err != nil {
		return lost{first: 1}, err
	}
	last, ok, err := p.deps.DB.LastApplied(ctx)
	if err != nil || !ok { // without a row the state has not been started
		return lost{first: 1}, err
	}
	return lost{first: last + 1, last: marked}, nil
}

// applyLost applies lost layers again, with the blocks that consensus's rows name, and
// returns the blocks whose bodies were lost too. The processing lock is held.
func (p *Progress) applyLost(ctx context.Context) (missing []wire.BlockID, err error) {
	l, err := p.readLost(ctx)
	p.incomplete = err == nil && !l.none()
	if !p.incomplete {
		return nil, err
	}
	p.deps.Log.Error("state lost layers that it had applied; applying them again",
		"applied", l.last, "in_state", l.first-1, "missing", l.last-l.first+1)
	p.mu.Lock()
	p.mesh.Reverted(l.first - 1)
	p.lastBlock = min(p.lastBlock, l.first-1)
	p.mu.Unlock()
	p.rereadBlocks()
	rows, err := p.deps.DB.ValidityFrom(ctx, l.first)
	if err != nil {
		return nil, err
	}
	decisions := make(map[wire.LayerID][]db.Validity)
	for _, d := range rows {
		decisions[d.Layer] = append(decisions[d.Layer], d)
	}
	for layer := l.first; layer <= l.last && len(missing) < maxMissing; layer++ {
		u, err := p.decided(ctx, layer, decisions[layer])
		if err != nil {
			return nil, err
		}
		if missing = append(missing, u.Missing()...); len(missing) > 0 {
			continue // all that is missing is fetched at once
		}
		if err := p.applyAgain(ctx, layer, u.FirstValid()); err != nil {
			return nil, fmt.Errorf("apply lost layer %d again: %w", layer, err)
		}
	}
	if len(missing) > 0 {
		p.deps.Log.Error("blocks of lost layers are not stored and have to come from peers; if none has them, "+
			"restore a newer backup of state or recover from a checkpoint", "count", len(missing),
			telemetry.KeyBlock, missing[0])
		return missing, nil
	}
	p.incomplete = false
	p.deps.Log.Warn("lost layers applied again", telemetry.KeyLayer, l.last)
	return nil, nil
}

// decided returns what is stored about a layer's blocks, with the tortoise's decisions.
func (p *Progress) decided(
	ctx context.Context, layer wire.LayerID, decisions []db.Validity,
) (u mesh.Update, err error) {
	u.Layer = layer
	stored, err := p.deps.DB.BlocksBetween(ctx, layer, layer)
	if err != nil {
		return u, err
	}
	for i := range stored {
		u.Blocks = append(u.Blocks, mesh.Block{ID: stored[i].ID, Flags: mesh.Data})
	}
	for _, d := range decisions {
		flag := mesh.Invalid
		if d.Valid {
			flag = mesh.Valid
		}
		u.Add(d.Block, flag)
	}
	rows, err := p.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return u, err
	}
	if output, ok := block.Output(rows); ok && !wire.IsZero(output) {
		u.Add(output, mesh.Hare)
	}
	return u, nil
}

// applyAgain makes the state apply a layer whose marks are stored.
func (p *Progress) applyAgain(ctx context.Context, layer wire.LayerID, id wire.BlockID) error {
	if _, err := bus.Request(ctx, p.deps.Bus, contract.Execute(),
		contract.ExecuteRequest{Layer: layer, Block: id}); err != nil {
		return err
	}
	p.deps.Costs.LayersLost.Inc()
	p.mu.Lock()
	verified := layer <= p.tortoise.Verified()
	p.applied(layer, id)
	p.mu.Unlock()
	if !verified {
		return nil
	}
	// Users were notified of the revert.
	return p.deps.DB.Write(ctx, func(tx db.Queries) error {
		return p.emitTx(ctx, tx, &events.LayerUpdate{Layer: layer, Status: events.LayerApplied})
	})
}
