package engine

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// rebuild restores the index and the tortoise, and returns what it has read for them.
func (e *Engine) rebuild(ctx context.Context) (*storedHistory, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.skipBlocks(ctx); err != nil {
		return nil, err
	}
	params := tortoise.ParamsOf(&e.params, e.genesis)
	params.Seed = e.deps.Seed
	digests := db.ReadAhead(ctx, e.deps.DB)
	defer digests.Stop()
	stored, err := e.readStored(ctx, &params, db.NewDigestReader(digests))
	if err != nil {
		return nil, err
	}
	if err := e.coverIndex(ctx, stored.start, max(stored.lastBallot, stored.processed)); err != nil {
		return nil, err
	}
	if params.Trusted, err = e.deps.DB.TrustedHistory(ctx, stored.start); err != nil {
		return nil, err
	}
	e.tortoise, err = tortoise.Restore(params, tortoiseIndex{e.index.Cache}, stored)
	if err != nil {
		return nil, fmt.Errorf("tortoise: %w", err)
	}
	for layer, blocks := range stored.blocks {
		if layer <= stored.lastLayer {
			continue // Restore has read these
		}
		for i := range blocks {
			e.tortoise.OnBlock(blocks[i].Header)
		}
	}
	e.attachIndex()
	e.processed.Store(uint32(stored.processed))
	return stored, nil
}

// storedHistory reads the database for the tortoise (tortoise.Reader), from the start of its
// window on.
type storedHistory struct {
	engine *Engine
	ctx    context.Context //nolint:containedctx // of Open, which the reader does not outlive
	err    error

	// start is the first layer that is read.
	start wire.LayerID

	lastBallot, lastLayer, processed, applied, lastBlockLayer, lastValid wire.LayerID
	// lastSettled is the last layer with a verified block that the state had applied. The window ends there.
	lastSettled wire.LayerID

	layers  map[wire.LayerID]db.Layer
	blocks  map[wire.LayerID][]tortoise.RecoveredBlock
	outputs map[wire.LayerID][]block.Row
	beacons map[wire.EpochID]wire.Beacon
	digests *db.DigestReader
}

// readStored reads how far the node had come, and all that the tortoise needs except ballots and ATXs.
func (e *Engine) readStored(
	ctx context.Context, params *tortoise.Params, digests *db.DigestReader,
) (_ *storedHistory, err error) {
	stored := &storedHistory{engine: e, ctx: ctx, applied: e.genesis, digests: digests}
	if stored.lastBallot, err = e.deps.DB.LastBallotLayer(ctx); err != nil {
		return nil, err
	}
	stored.lastBallot = max(stored.lastBallot, e.genesis)
	stored.lastLayer = stored.lastBallot
	if stored.beacons, err = e.deps.DB.Beacons(ctx); err != nil {
		return nil, err
	}
	last, ok, err := e.deps.DB.LastApplied(ctx)
	if err != nil {
		return nil, err
	}
	if ok {
		stored.applied = last
	}
	if stored.lastBlockLayer, err = e.deps.DB.LastAppliedBlock(ctx); err != nil {
		return nil, err
	}
	if stored.lastSettled, err = e.deps.DB.LastSettled(ctx); err != nil {
		return nil, err
	}
	return stored, stored.readFrom(params.RecoveryStart(stored.lastSettled))
}

// readFrom reads all but ballots from a layer on. Without the opinions there, the tortoise starts at
// genesis (spec 06 §9.14 step 2).
func (r *storedHistory) readFrom(start wire.LayerID) error {
	if err := r.readLayers(start); err != nil {
		return err
	}
	first := r.engine.genesis + 1
	lacksOpinion := r.layers[start-1].Hash == nil || r.layers[start].Hash == nil
	if start > first && lacksOpinion {
		r.engine.deps.Log.Warn("aggregated hash missing; recovering from genesis", telemetry.KeyLayer, start)
		return r.readFrom(first)
	}
	r.start = start
	return r.readBlocks(start)
}

// readLayers reads the rows of layers from the one before start on, whose opinion the tortoise needs. It also finds the
// last layer up to which all are processed.
func (r *storedHistory) readLayers(start wire.LayerID) error {
	marked, err := r.engine.deps.DB.LastProcessed(r.ctx)
	if err != nil {
		return err
	}
	r.processed = max(r.engine.genesis, min(marked, start-1))
	rows, err := r.engine.deps.DB.LayersFrom(r.ctx, start-1)
	if err != nil {
		return err
	}
	r.layers = make(map[wire.LayerID]db.Layer, len(rows))
	for _, row := range rows {
		r.layers[row.Layer] = row
		r.lastLayer = max(r.lastLayer, row.Layer)
	}
	for r.layers[r.processed+1].Processed {
		r.processed++
	}
	return nil
}

// readBlocks reads blocks with their validity, and the outputs of hare, from a layer on.
func (r *storedHistory) readBlocks(start wire.LayerID) error {
	tables := r.engine.deps.DB
	decisions, err := tables.ValidityFrom(r.ctx, start)
	if err != nil {
		return err
	}
	validity := make(map[wire.BlockID]bool, len(decisions))
	for _, v := range decisions {
		validity[v.Block] = v.Valid
		if v.Valid {
			r.lastValid = max(r.lastValid, v.Layer)
		}
	}
	end, err := tables.LastBlock(r.ctx)
	if err != nil {
		return err
	}
	rows, err := tables.BlocksBetween(r.ctx, start, end.Layer)
	if err != nil {
		return err
	}
	r.blocks = make(map[wire.LayerID][]tortoise.RecoveredBlock, len(rows))
	for _, b := range rows {
		valid, decided := validity[b.ID]
		r.blocks[b.Layer] = append(r.blocks[b.Layer],
			tortoise.RecoveredBlock{Header: b.Vote(), Valid: valid, Invalid: decided && !valid})
	}
	r.outputs, err = tables.OutputsFrom(r.ctx, start)
	r.lastLayer = max(r.lastLayer, min(end.Layer, r.engine.currentLayer())) // a block may name any layer
	for layer := range r.outputs {
		r.lastLayer = max(r.lastLayer, layer)
	}
	return err
}

// LastCounted implements tortoise.Reader. A ballot of a later layer does not show that those before it are complete.
func (r *storedHistory) LastCounted() wire.LayerID {
	return max(min(r.lastBallot, r.engine.currentLayer(), r.processed+1), r.processed)
}

// LastApplied implements tortoise.Reader.
func (r *storedHistory) LastApplied() wire.LayerID { return r.lastSettled }

// LastValid implements tortoise.Reader.
func (r *storedHistory) LastValid() wire.LayerID { return r.lastValid }

// LastLayer implements tortoise.Reader.
func (r *storedHistory) LastLayer() wire.LayerID { return r.lastLayer }

// LastEpoch implements tortoise.Reader. Epochs without any data may lie in between, if
// the network paused.
func (r *storedHistory) LastEpoch() wire.EpochID {
	last := r.engine.index.firstUnloaded() + epochsAtOnce - 1 // a standby may have loaded a part of these epochs
	for epoch := range r.beacons {
		last = max(last, epoch)
	}
	return last
}

// Malicious implements tortoise.Reader.
func (r *storedHistory) Malicious() []wire.NodeID {
	return slices.SortedFunc(maps.Keys(r.engine.index.Proofs()), wire.Compare[wire.NodeID])
}

// ATXs implements tortoise.Reader. The ATXs of later epochs are counted when they are loaded.
func (r *storedHistory) ATXs(target wire.EpochID) iter.Seq[tortoise.ATX] {
	return func(yield func(tortoise.ATX) bool) {
		for _, entry := range r.engine.index.Epoch(target).View().All {
			if !yield(countedATX(entry)) {
				return
			}
		}
	}
}

// Beacon implements tortoise.Reader.
func (r *storedHistory) Beacon(epoch wire.EpochID) (wire.Beacon, bool) {
	b, ok := r.beacons[epoch]
	return b, ok
}

// Opinion implements tortoise.Reader.
func (r *storedHistory) Opinion(layer wire.LayerID) (wire.Hash32, bool) {
	if hash := r.layers[layer].Hash; hash != nil {
		return *hash, true
	}
	if layer == r.engine.genesis {
		return wire.HashATXList(nil), true
	}
	return wire.Hash32{}, false
}

// Blocks implements tortoise.Reader.
func (r *storedHistory) Blocks(layer wire.LayerID) []tortoise.RecoveredBlock { return r.blocks[layer] }

// HareOutput implements tortoise.Reader. A certified block that is not stored yet is awaited, as it was
// before the restart.
func (r *storedHistory) HareOutput(layer wire.LayerID) (wire.BlockID, bool) {
	id, ok := block.Output(r.outputs[layer])
	stored := func(b tortoise.RecoveredBlock) bool { return b.Header.ID == id }
	namesBlock := ok && !wire.IsZero(id)
	if namesBlock && !slices.ContainsFunc(r.Blocks(layer), stored) {
		r.engine.awaited[layer] = id
		return wire.BlockID{}, false
	}
	return id, ok
}

// Ballots implements tortoise.Reader.
func (r *storedHistory) Ballots(layer wire.LayerID) []tortoise.Ballot {
	ballots, err := r.digests.Layer(r.ctx, layer)
	r.keepFirstError(err)
	return ballots
}

// ATXsByID implements tortoise.Reader.
func (r *storedHistory) ATXsByID(target wire.EpochID, ids []wire.ATXID, found func(i int, atx tortoise.ATX)) {
	atxs := r.engine.index.Epoch(target)
	view := atxs.View()
	atxs.Numbers(ids, func(i int, number uint32) { found(i, numberedATX(&view, number)) })
}

// Ballot implements tortoise.Reader.
func (r *storedHistory) Ballot(id wire.BallotID) (tortoise.Ballot, bool) {
	b, err := r.engine.deps.DB.Ballot(r.ctx, id)
	r.keepFirstError(err)
	if b == nil {
		return tortoise.Ballot{}, false
	}
	return tortoise.BallotWithID(b, id), true
}

// Coin implements tortoise.Reader.
func (r *storedHistory) Coin(layer wire.LayerID) (coin, known bool) {
	if c := r.layers[layer].Coin; c != nil {
		return *c, true
	}
	return false, false
}

// Err implements tortoise.Reader.
func (r *storedHistory) Err() error { return r.err }

func (r *storedHistory) keepFirstError(err error) {
	if r.err == nil {
		r.err = err
	}
}
