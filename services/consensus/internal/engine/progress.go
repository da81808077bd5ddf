package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Progress counts the votes of each layer, makes the state follow, and stores how far both have come.
type Progress struct {
	*core
	// The core's lock guards mesh and lastBlock, which is the highest layer with an applied block, or 0.
	mesh      *mesh.Mesh
	lastBlock wire.LayerID
	behind    atomic.Bool

	// processing serialises the processing and the import of layers.
	processing sync.Mutex
	// incomplete is set while the state lacks layers that it had applied. Guarded by processing.
	incomplete bool
}

// Process counts the votes up to a layer and makes the state follow (spec 06 §12.2). A
// repeat changes nothing. A layer that has not started is an error.
func (p *Progress) Process(ctx context.Context, layer wire.LayerID) (contract.ProcessReply, error) {
	return p.ProcessAll(ctx, layer, layer)
}

// ProcessAll is Process for the layers from first to last, which costs little more than for one.
func (p *Progress) ProcessAll(ctx context.Context, first, last wire.LayerID) (contract.ProcessReply, error) {
	if err := p.checkStarted(last); err != nil {
		return contract.ProcessReply{}, err
	}
	p.processing.Lock()
	defer p.processing.Unlock()
	reply, err := p.process(ctx, first, last)
	p.behind.Store(err != nil || p.incomplete)
	return reply, err
}

// Behind reports whether the last attempt to process a layer failed, so that the state
// may lack layers that count as processed.
func (p *Progress) Behind() bool { return p.behind.Load() }

func (p *Progress) process(ctx context.Context, first, last wire.LayerID) (contract.ProcessReply, error) {
	if err := p.index.load(ctx, p.params.Epoch(last)); err != nil {
		return contract.ProcessReply{}, err
	}
	if err := p.Follow(ctx); err != nil {
		return contract.ProcessReply{}, err
	}
	p.mu.Lock()
	first = min(max(first, p.mesh.Processed()+1), last)
	for layer := first; layer <= last; layer++ {
		p.evict(p.tortoise.Tally(layer))
		p.mesh.Advance(layer)
	}
	p.processed.Store(uint32(p.mesh.Processed()))
	updates := meshUpdates(p.tortoise.Updates())
	p.mu.Unlock()
	missing, err := p.carryOut(ctx, updates)
	if err != nil {
		return contract.ProcessReply{}, fmt.Errorf("process layer %d: %w", last, err)
	}
	missing = p.unknown(missing)
	// The mark is stored last: after a crash a marked layer needs no further work.
	err = p.deps.DB.Write(ctx, func(tx db.Queries) error {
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
	p.deps.Costs.Layers.Add(float64(last - first + 1))
	s := p.Status()
	return contract.ProcessReply{
		Processed: s.Processed, Verified: s.Verified, InState: s.InState, Missing: missing,
	}, nil
}

// carryOut plans the changes to the state and executes the plan.
func (p *Progress) carryOut(ctx context.Context, updates []mesh.Update) ([]wire.BlockID, error) {
	if missing, err := p.applyLost(ctx); err != nil || len(missing) > 0 || len(updates) == 0 {
		return missing, err
	}
	applied, err := p.readApplied(ctx, updates[0].Layer)
	if err != nil {
		return nil, err
	}
	plan := p.mesh.Process(updates, applied)
	if plan.Revert {
		if err := p.revert(ctx, plan.RevertTo); err != nil {
			return nil, err
		}
	}
	for steps := range slices.Chunk(plan.Steps, maxSteps) {
		if err := p.apply(ctx, steps); err != nil {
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

func (p *Progress) readApplied(ctx context.Context, from wire.LayerID) (markers, error) {
	rows, err := p.deps.DB.AppliedFrom(ctx, from)
	if err != nil {
		return markers{}, err
	}
	m := markers{blocks: make(map[wire.LayerID]wire.BlockID, len(rows)), last: p.genesis}
	for _, row := range rows {
		m.blocks[row.Layer] = row.Block
	}
	last, ok, err := p.deps.DB.LastApplied(ctx)
	if ok {
		m.last = last
	}
	return m, err
}

// revert makes the state revert to a layer. The marks of the layers above are cleared
// first, so that a crash leaves marks only for layers that the state has.
func (p *Progress) revert(ctx context.Context, to wire.LayerID) error {
	if err := p.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.ClearHashes(ctx, to) }); err != nil {
		return err
	}
	if _, err := bus.Request(ctx, p.deps.Bus, contract.Revert(), contract.RevertRequest{To: to}); err != nil {
		return fmt.Errorf("revert to layer %d: %w", to, err)
	}
	p.mu.Lock()
	p.mesh.Reverted(to)
	p.lastBlock = min(p.lastBlock, to)
	p.mu.Unlock()
	p.deps.Log.Warn("layers reverted", "to", to)
	return nil
}

// maxSteps is how many layers the state may execute before their marks are stored.
const maxSteps = 128

// apply executes layers where the plan requires it, stores their marks, and reports verified layers
// to the tortoise. After an error, this is done for the layers before it.
func (p *Progress) apply(ctx context.Context, steps []mesh.Step) error {
	done, failure := p.execute(ctx, steps)
	if done == 0 {
		return failure
	}
	if err := p.deps.DB.Write(ctx, func(tx db.Queries) error { return p.markTx(ctx, tx, steps[:done]) }); err != nil {
		return errors.Join(failure, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range steps[:done] {
		s := &steps[i]
		if s.Verified {
			_, effects := p.tortoise.OnApplied(s.Layer, s.Opinion)
			p.evict(effects)
		}
		p.applied(s.Layer, s.Block)
	}
	return failure
}

// execute returns the number of steps that the state has executed.
func (p *Progress) execute(ctx context.Context, steps []mesh.Step) (done int, err error) {
	for ; done < len(steps); done++ {
		if !steps[done].Execute {
			continue
		}
		r := executeRequest(steps[done:])
		reply, err := bus.Request(ctx, p.deps.Bus, contract.Execute(), r)
		if len(r.Next) > 0 && (errors.Is(err, bus.BadRequest) || errors.Is(err, bus.NotFound)) {
			r.Next = nil // state is of an older release, or a later layer lacks something
			reply, err = bus.Request(ctx, p.deps.Bus, contract.Execute(), r)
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
func (p *Progress) markTx(ctx context.Context, tx db.Queries, steps []mesh.Step) error {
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
	return p.emitTx(ctx, tx, verified...)
}

// applied records that the state has a layer. The lock is held.
func (p *Progress) applied(layer wire.LayerID, id wire.BlockID) {
	p.mesh.Applied(layer)
	if !wire.IsZero(id) {
		p.lastBlock = max(p.lastBlock, layer)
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

// Status is the node's progress.
type Status struct {
	Current, Processed, Verified, InState wire.LayerID
	// LastBlock is the highest layer with an applied block; 0 if there was none yet.
	LastBlock wire.LayerID
	// Waiting is for how many layers a ballot has been waiting for its epoch's beacon,
	// without which this node cannot vote; 0 if none waits.
	Waiting uint32
}

// Status returns the node's progress.
func (p *Progress) Status() Status {
	p.mu.RLock()
	defer p.mu.RUnlock()
	s := Status{
		Current: p.current(), Processed: p.mesh.Processed(),
		Verified: p.tortoise.Verified(), InState: p.mesh.InState(), LastBlock: p.lastBlock,
	}
	if t := p.tortoise.Status(); t.Retriable > 0 {
		s.Waiting = uint32(max(s.Current, t.RetriableSince)-t.RetriableSince) + 1
	}
	return s
}
