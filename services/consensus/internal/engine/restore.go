package engine

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store/read/state"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// restore rebuilds the state from the database.
func (e *Engine) restore(ctx context.Context) error {
	r, err := e.rebuild(ctx)
	if err != nil {
		return err
	}
	if err := e.openBeacons(r.beacons); err != nil {
		return err
	}
	e.oracle = e.newOracle()
	e.certifier = block.NewCertifier(e.certifierParams(), certifyValidator{e})
	if err := e.adoptInterrupted(ctx, r); err != nil {
		return err
	}
	if err := e.reportBallots(ctx, r); err != nil {
		return err
	}
	return e.reportEquivocations(ctx, r)
}

// rebuild restores the tortoise and the mesh.
func (e *Engine) rebuild(ctx context.Context) (*storedHistory, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	malicious, err := e.skipTo(ctx)
	if err != nil {
		return nil, err
	}
	r, err := e.readStored(ctx)
	if err != nil {
		return nil, err
	}
	r.malicious = malicious
	params := tortoise.ParamsOf(&e.params, e.genesis)
	params.Standalone = e.deps.Standalone
	e.tortoise, err = tortoise.Restore(params, tortoiseIndex{e.index}, r)
	if err != nil {
		return nil, fmt.Errorf("tortoise: %w", err)
	}
	e.mesh = mesh.Restore(r.processed, r.applied, r.lastBallot)
	e.processed.Store(uint32(r.processed))
	e.seen, e.lastBlock = r.lastBallot, r.lastBlock
	return r, nil
}

// reportBallots gives the stored ballots of the newest epoch to the beacon protocol,
// unless its beacon is known: the tally is in memory only.
func (e *Engine) reportBallots(ctx context.Context, r *storedHistory) error {
	epoch := e.params.Epoch(r.lastBallot)
	if _, known := r.beacons[epoch]; known {
		return nil
	}
	for layer := e.params.FirstLayer(epoch); layer <= r.lastBallot; layer++ {
		ballots, err := e.deps.DB.BallotsIn(ctx, layer)
		if err != nil {
			return err
		}
		for _, b := range ballots {
			if err := e.reportStored(ctx, epoch, b); err != nil {
				return err
			}
		}
	}
	return nil
}

func (e *Engine) reportStored(ctx context.Context, epoch wire.EpochID, b *wire.Ballot) error {
	id := b.ID()
	e.mu.RLock()
	ref, ok := e.tortoise.Reference(id)
	var weight uint64
	atx := e.index.Epoch(epoch).Get(&b.AtxID)
	if atx != nil {
		weight = atx.Weight
	}
	e.mu.RUnlock()
	if !ok || atx == nil || ref.Slots == 0 {
		return nil
	}
	err := e.beacons.Report(ctx, beacons.Report{Epoch: epoch, BallotReport: beacon.BallotReport{
		Ballot: id, Beacon: ref.Beacon, Proofs: uint32(len(b.EligibilityProofs)),
		Per: beacon.EligibilityWeight(weight, ref.Slots),
	}})
	if err != nil {
		return fmt.Errorf("report ballot %s: %w", id, err)
	}
	return nil
}

// reportEquivocations submits proofs of equivocations that activation does not know:
// those whose ballots were stored right before a crash.
func (e *Engine) reportEquivocations(ctx context.Context, r *storedHistory) error {
	from := wire.LayerID(0)
	if back := wire.LayerID(2 * e.params.LayersPerEpoch); r.lastBallot > back {
		from = r.lastBallot - back
	}
	rows, err := e.deps.DB.Equivocations(ctx, from)
	if err != nil {
		return err
	}
	for i := 1; i < len(rows); i++ {
		if slotOf(&rows[i]) == slotOf(&rows[i-1]) && !e.index.Malicious(rows[i].Node) {
			e.submitProof(ctx, equivocation(&rows[i-1], &rows[i]))
		}
	}
	return nil
}

// storedHistory reads the database for the tortoise (tortoise.Reader), its ballots layer by
// layer.
type storedHistory struct {
	engine *Engine
	ctx    context.Context //nolint:containedctx // of Open, which the reader does not outlive
	err    error

	lastBallot, lastLayer, processed, applied, lastBlock, lastValid wire.LayerID
	// followed is the last layer that the state had applied, which it may have lost.
	followed wire.LayerID

	layers    map[wire.LayerID]db.Layer
	validity  map[wire.BlockID]bool
	beacons   map[wire.EpochID]wire.Beacon
	malicious []wire.NodeID
	// blocks are those of the layer that was read last.
	blocks   []state.Block
	blocksOf wire.LayerID
}

func (e *Engine) readStored(ctx context.Context) (*storedHistory, error) {
	r := &storedHistory{
		engine: e, ctx: ctx, processed: e.genesis, applied: e.genesis,
		layers: make(map[wire.LayerID]db.Layer), validity: make(map[wire.BlockID]bool),
	}
	var err error
	if r.lastBallot, err = e.deps.DB.LastBallotLayer(ctx); err != nil {
		return nil, err
	}
	r.lastBallot = max(r.lastBallot, e.genesis)
	if r.lastLayer, err = e.deps.DB.LastOutputLayer(ctx); err != nil {
		return nil, err
	}
	block, err := e.deps.DB.LastBlock(ctx)
	if err != nil {
		return nil, err
	}
	r.lastLayer = max(r.lastLayer, r.lastBallot, block.Layer)
	if r.beacons, err = e.deps.DB.Beacons(ctx); err != nil {
		return nil, err
	}
	if last, ok, err := e.deps.DB.LastApplied(ctx); err != nil {
		return nil, err
	} else if ok {
		r.applied = last
	}
	if r.lastBlock, err = e.deps.DB.LastAppliedBlock(ctx); err != nil {
		return nil, err
	}
	if err := r.readLayers(); err != nil {
		return nil, err
	}
	return r, nil
}

// readLayers reads the rows of layers and the validity of blocks.
func (r *storedHistory) readLayers() error {
	rows, err := r.engine.deps.DB.LayersFrom(r.ctx, r.engine.genesis)
	if err != nil {
		return err
	}
	for _, row := range rows {
		r.layers[row.Layer] = row
		r.lastLayer = max(r.lastLayer, row.Layer)
		if row.Hash != nil {
			r.followed = max(r.followed, row.Layer)
		}
	}
	for r.layers[r.processed+1].Processed {
		r.processed++
	}
	decisions, err := r.engine.deps.DB.ValidityFrom(r.ctx, r.engine.genesis)
	if err != nil {
		return err
	}
	for _, v := range decisions {
		if r.validity[v.Block] = v.Valid; v.Valid {
			r.lastValid = max(r.lastValid, v.Layer)
		}
	}
	return nil
}

// Snapshot implements tortoise.Reader: the state is rebuilt from objects.
func (r *storedHistory) Snapshot() []byte { return nil }

// Inputs implements tortoise.Reader.
func (r *storedHistory) Inputs() iter.Seq[tortoise.Input] { return func(func(tortoise.Input) bool) {} }

// LastCounted implements tortoise.Reader.
func (r *storedHistory) LastCounted() wire.LayerID { return max(r.lastBallot, r.processed) }

// LastApplied implements tortoise.Reader.
func (r *storedHistory) LastApplied() wire.LayerID { return max(r.applied, r.followed) }

// LastValid implements tortoise.Reader.
func (r *storedHistory) LastValid() wire.LayerID { return r.lastValid }

// LastLayer implements tortoise.Reader.
func (r *storedHistory) LastLayer() wire.LayerID { return r.lastLayer }

// LastEpoch implements tortoise.Reader. Epochs without any data may lie in between, if
// the network paused.
func (r *storedHistory) LastEpoch() wire.EpochID {
	last := r.engine.index.Last()
	for epoch := range r.beacons {
		last = max(last, epoch)
	}
	return last
}

// Malicious implements tortoise.Reader.
func (r *storedHistory) Malicious() []wire.NodeID { return r.malicious }

// ATXs implements tortoise.Reader.
func (r *storedHistory) ATXs(target wire.EpochID) iter.Seq[tortoise.ATX] {
	return func(yield func(tortoise.ATX) bool) {
		for entry := range r.engine.index.Epoch(target).All {
			if !yield(countedATX(&entry)) {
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
func (r *storedHistory) Blocks(layer wire.LayerID) (out []tortoise.RecoveredBlock) {
	if r.blocksOf != layer { // HareOutput needs them again
		var err error
		r.blocksOf = layer
		r.blocks, err = r.engine.deps.DB.BlocksBetween(r.ctx, layer, layer)
		r.fail(err)
	}
	rows := r.blocks
	for i := range rows {
		valid, decided := r.validity[rows[i].ID]
		out = append(out, tortoise.RecoveredBlock{Header: rows[i].Vote(), Valid: valid, Invalid: decided && !valid})
	}
	return out
}

// HareOutput implements tortoise.Reader. A certified block that is not stored yet is awaited, as it was
// before the restart.
func (r *storedHistory) HareOutput(layer wire.LayerID) (wire.BlockID, bool) {
	rows, err := r.engine.deps.DB.Certificates(r.ctx, layer)
	r.fail(err)
	id, ok := block.Output(rows)
	stored := func(b tortoise.RecoveredBlock) bool { return b.Header.ID == id }
	if ok && !wire.IsZero(id) && !slices.ContainsFunc(r.Blocks(layer), stored) {
		r.engine.awaited[layer] = id
		return wire.BlockID{}, false
	}
	return id, ok
}

// Ballots implements tortoise.Reader.
func (r *storedHistory) Ballots(layer wire.LayerID) (out []tortoise.Ballot) {
	ballots, err := r.engine.deps.DB.BallotsIn(r.ctx, layer)
	r.fail(err)
	for _, b := range ballots {
		out = append(out, tortoise.BallotOf(b))
	}
	return out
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
