package tortoise

import (
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/wire"
)

// BlockResult is the result for a block.
type BlockResult struct {
	Header wire.Vote
	// Valid and Invalid: decided by votes; a block with neither is undecided.
	Valid, Invalid bool
	// Hare: the block is hare's output.
	Hare bool
	// Data: the block is stored.
	Data bool
	// Local: the margin crosses the local threshold.
	Local bool
}

// LayerResult is the result for a layer (spec 06 §9.12).
type LayerResult struct {
	Layer    wire.LayerID
	Verified bool
	// Opinion is the aggregated hash of the layer.
	Opinion wire.Hash32
	// Blocks are in ascending (height, id) order.
	Blocks []BlockResult
	// Leading is the same as in mesh.Update.
	Leading *wire.BlockID
}

// Unknown returns at most limit blocks whose bodies are not stored, in layers that only votes can
// decide. They must be fetched, because this node votes against a block that it does not have, even
// if the weak coin is for it. Updates does not report them while their layers do not change.
func (t *Tortoise) Unknown(limit int) (ids []wire.BlockID) {
	for id := max(t.verified, t.evicted) + 1; id <= t.processed && !within(t.params.Hdist, id, t.last); id++ {
		for _, b := range t.layers.get(id).blocks {
			if !b.data && len(ids) < limit {
				ids = append(ids, b.id)
			}
		}
	}
	return ids
}

// Updates returns the results from the lowest changed layer to the last processed one.
// It returns the same results until OnApplied is called for them.
func (t *Tortoise) Updates() []LayerResult {
	if t.pending == 0 {
		return nil
	}
	return t.Results(t.pending, t.processed)
}

// Results returns the results of the layers first to last, without evicted and unprocessed ones.
func (t *Tortoise) Results(first, last wire.LayerID) []LayerResult {
	var results []LayerResult
	for id := max(first, t.evicted+1); id <= min(last, t.processed); id++ {
		results = append(results, t.result(t.layers.get(id)))
	}
	return results
}

func (t *Tortoise) result(l *layer) LayerResult {
	r := LayerResult{Layer: l.id, Verified: l.id <= t.verified, Opinion: l.opinion, Leading: t.leading(l)}
	for _, b := range l.blocks {
		r.Blocks = append(r.Blocks, BlockResult{
			Header: b.header(),
			Valid:  b.validity == support, Invalid: b.validity == against,
			Hare: b.hare == support, Data: b.data,
			Local: b.margin.Crosses(t.localThreshold) == 1,
		})
	}
	return r
}

// OnApplied reports that the results of a layer are applied. It returns false, and
// changes nothing, if opinion is not the current one.
func (t *Tortoise) OnApplied(id wire.LayerID, opinion wire.Hash32) (bool, Effects) {
	l := t.layers.get(id)
	unprocessed := l == nil || id > t.processed
	if unprocessed || l.opinion != opinion {
		return false, Effects{}
	}
	before := t.pending
	if t.pending = min(id+1, t.processed); t.pending != before {
		t.evict()
	}
	return true, t.effects()
}

// Update returns the result in the form from which package mesh selects the block to apply.
func (r *LayerResult) Update() mesh.Update {
	update := mesh.Update{Layer: r.Layer, Verified: r.Verified, Opinion: r.Opinion, Leading: r.Leading}
	for i := range r.Blocks {
		update.Blocks = append(update.Blocks, mesh.Block{ID: r.Blocks[i].Header.ID, Flags: r.Blocks[i].Flags()})
	}
	return update
}

// Flags returns the flags of the block in a mesh.Update.
func (b *BlockResult) Flags() (f mesh.Flags) {
	for _, flag := range [...]struct {
		set  bool
		flag mesh.Flags
	}{
		{b.Valid, mesh.Valid}, {b.Invalid, mesh.Invalid}, {b.Hare, mesh.Hare},
		{b.Data, mesh.Data}, {b.Local, mesh.Local},
	} {
		if flag.set {
			f |= flag.flag
		}
	}
	return f
}
