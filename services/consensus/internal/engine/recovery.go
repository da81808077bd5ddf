package engine

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// rebuild restores the tortoise.
func (c *core) rebuild(ctx context.Context) (*storedHistory, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.skipBlocks(ctx); err != nil {
		return nil, err
	}
	params := tortoise.ParamsOf(&c.params, c.genesis)
	params.Standalone = c.deps.Standalone
	r, err := c.readStored(ctx, &params)
	if err != nil {
		return nil, err
	}
	if err := c.coverIndex(ctx, r.start, max(r.lastBallot, r.processed)); err != nil {
		return nil, err
	}
	c.tortoise, err = tortoise.Restore(params, tortoiseIndex{c.index.Cache}, r)
	if err != nil {
		return nil, fmt.Errorf("tortoise: %w", err)
	}
	for layer, blocks := range r.blocks {
		for i := 0; layer > r.lastLayer && i < len(blocks); i++ {
			c.tortoise.OnBlock(blocks[i].Header)
		}
	}
	c.attachIndex()
	c.processed.Store(uint32(r.processed))
	return r, nil
}

// storedHistory reads the database for the tortoise (tortoise.Reader), from the start of its
// window on.
type storedHistory struct {
	core *core
	ctx  context.Context //nolint:containedctx // of Open, which the reader does not outlive
	err  error

	// start is the first layer that is read.
	start wire.LayerID

	lastBallot, lastLayer, processed, applied, lastBlock, lastValid wire.LayerID
	// followed is the last layer that the state had applied, which it may have lost.
	followed wire.LayerID

	layers  map[wire.LayerID]db.Layer
	blocks  map[wire.LayerID][]tortoise.RecoveredBlock
	outputs map[wire.LayerID][]block.Row
	beacons map[wire.EpochID]wire.Beacon
	digests *db.DigestReader
}

func (c *core) readStored(ctx context.Context, params *tortoise.Params) (_ *storedHistory, err error) {
	r := &storedHistory{core: c, ctx: ctx, applied: c.genesis, digests: db.NewDigestReader(c.deps.DB)}
	if r.lastBallot, err = c.deps.DB.LastBallotLayer(ctx); err != nil {
		return nil, err
	}
	r.lastBallot = max(r.lastBallot, c.genesis)
	r.lastLayer = r.lastBallot
	if r.beacons, err = c.deps.DB.Beacons(ctx); err != nil {
		return nil, err
	}
	if last, ok, err := c.deps.DB.LastApplied(ctx); err != nil {
		return nil, err
	} else if ok {
		r.applied = last
	}
	if r.lastBlock, err = c.deps.DB.LastAppliedBlock(ctx); err != nil {
		return nil, err
	}
	if r.followed, err = c.deps.DB.LastFollowed(ctx); err != nil {
		return nil, err
	}
	return r, r.readFrom(params.RecoveryStart(r.followed))
}

// readFrom reads all but ballots from a layer on. Without the opinions there, the tortoise starts at
// genesis (spec 06 §9.14 step 2).
func (r *storedHistory) readFrom(start wire.LayerID) error {
	if err := r.readLayers(start); err != nil {
		return err
	}
	if first := r.core.genesis + 1; start > first && (r.layers[start-1].Hash == nil || r.layers[start].Hash == nil) {
		r.core.deps.Log.Warn("aggregated hash missing; recovering from genesis", telemetry.KeyLayer, start)
		return r.readFrom(first)
	}
	r.start = start
	return r.readBlocks(start)
}

// readLayers reads the rows of layers from the one before start on, whose opinion the tortoise needs.
func (r *storedHistory) readLayers(start wire.LayerID) error {
	marked, err := r.core.deps.DB.LastProcessed(r.ctx)
	if err != nil {
		return err
	}
	r.processed = max(r.core.genesis, min(marked, start-1))
	rows, err := r.core.deps.DB.LayersFrom(r.ctx, start-1)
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
	tables := r.core.deps.DB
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
	r.lastLayer = max(r.lastLayer, min(end.Layer, r.core.current())) // a block may name any layer
	for layer := range r.outputs {
		r.lastLayer = max(r.lastLayer, layer)
	}
	return err
}

// LastCounted implements tortoise.Reader. A ballot of a later layer does not show that those before it are complete.
func (r *storedHistory) LastCounted() wire.LayerID {
	return max(min(r.lastBallot, r.core.current(), r.processed+1), r.processed)
}

// LastApplied implements tortoise.Reader.
func (r *storedHistory) LastApplied() wire.LayerID { return r.followed }

// LastValid implements tortoise.Reader.
func (r *storedHistory) LastValid() wire.LayerID { return r.lastValid }

// LastLayer implements tortoise.Reader.
func (r *storedHistory) LastLayer() wire.LayerID { return r.lastLayer }

// LastEpoch implements tortoise.Reader. Epochs without any data may lie in between, if
// the network paused.
func (r *storedHistory) LastEpoch() wire.EpochID {
	last := r.core.index.end() + epochsAtOnce - 1 // a standby may have loaded a part of these epochs
	for epoch := range r.beacons {
		last = max(last, epoch)
	}
	return last
}

// Malicious implements tortoise.Reader.
func (r *storedHistory) Malicious() []wire.NodeID {
	return slices.SortedFunc(maps.Keys(r.core.index.Proofs()), wire.Compare[wire.NodeID])
}

// ATXs implements tortoise.Reader. Those of later epochs are counted when they are loaded.
func (r *storedHistory) ATXs(target wire.EpochID) iter.Seq[tortoise.ATX] {
	return func(yield func(tortoise.ATX) bool) {
		for _, entry := range r.core.index.Epoch(target).View().All {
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
	if layer == r.core.genesis {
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
	if ok && !wire.IsZero(id) && !slices.ContainsFunc(r.Blocks(layer), stored) {
		r.core.awaited[layer] = id
		return wire.BlockID{}, false
	}
	return id, ok
}

// Ballots implements tortoise.Reader.
func (r *storedHistory) Ballots(layer wire.LayerID) []tortoise.Ballot {
	ballots, err := r.digests.Layer(r.ctx, layer)
	r.fail(err)
	// Looked up together, the ATXs reach the processor's cache in a fraction of the time.
	atxs := store.Column(ballots, func(b *tortoise.Ballot) wire.ATXID { return b.ATX })
	r.core.index.Epoch(r.core.params.Epoch(layer)).Missing(atxs)
	return ballots
}

// Ballot implements tortoise.Reader.
func (r *storedHistory) Ballot(id wire.BallotID) (tortoise.Ballot, bool) {
	b, err := r.core.deps.DB.Ballot(r.ctx, id)
	r.fail(err)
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

func (r *storedHistory) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}
