package simulation

import (
	"iter"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// restore rebuilds the index, the tortoise and the mesh from the tables.
func (n *node) restore() {
	for id := range n.db.malicious {
		n.index.SetMalicious(id)
	}
	for _, target := range slices.Sorted(maps.Keys(n.db.atxs)) {
		for _, r := range n.db.atxs[target] {
			n.index.Add(target, entryOf(r.activation))
		}
	}
	genesis := n.net.genesis
	h := history{
		node: n, ballot: last(n.db.voted, genesis, func(b []*wire.Ballot) bool { return len(b) > 0 }),
		processed: genesis,
	}
	for row := n.db.layers[h.processed+1]; row != nil && row.processed; row = n.db.layers[h.processed+1] {
		h.processed++
	}
	params := tortoise.ParamsOf(&n.net.params, genesis)
	restored, err := tortoise.Restore(params, counted{n.index}, h)
	n.net.check(err == nil, n, "restoring the tortoise: %v", err)
	n.tortoise = restored
	n.mesh = mesh.Restore(h.processed, n.db.ledger.last, h.ballot)
}

// history reads the tables for the tortoise (tortoise.Reader).
type history struct {
	*node
	ballot, processed wire.LayerID
}

// Snapshot implements tortoise.Reader: the state is rebuilt from objects.
func (h history) Snapshot() []byte { return nil }

// Inputs implements tortoise.Reader.
func (h history) Inputs() iter.Seq[tortoise.Input] { return func(func(tortoise.Input) bool) {} }

// LastCounted implements tortoise.Reader.
func (h history) LastCounted() wire.LayerID { return max(h.ballot, h.processed) }

// LastApplied implements tortoise.Reader.
func (h history) LastApplied() wire.LayerID { return h.db.ledger.last }

// LastValid implements tortoise.Reader.
func (h history) LastValid() wire.LayerID {
	return last(h.db.layers, 0, func(r *layerRow) bool {
		return slices.Contains(slices.Collect(maps.Values(r.valid)), true)
	})
}

// LastLayer implements tortoise.Reader.
func (h history) LastLayer() wire.LayerID {
	return max(h.ballot, last(h.db.layers, h.net.genesis, func(r *layerRow) bool {
		return len(r.outputs) > 0 || len(r.blocks) > 0 || r.hash != nil
	}))
}

// LastEpoch implements tortoise.Reader.
func (h history) LastEpoch() wire.EpochID {
	return max(h.index.Last(), slices.Max(append(slices.Collect(maps.Keys(h.db.beacons)), 0)))
}

// Malicious implements tortoise.Reader.
func (h history) Malicious() []wire.NodeID {
	return slices.SortedFunc(maps.Keys(h.db.malicious), wire.Compare[wire.NodeID])
}

// ATXs implements tortoise.Reader.
func (h history) ATXs(target wire.EpochID) iter.Seq[tortoise.ATX] {
	return func(yield func(tortoise.ATX) bool) {
		for entry := range h.index.Epoch(target).All {
			if !yield(tortoise.ATX{Node: entry.NodeID, Weight: entry.Weight, Height: entry.Height()}) {
				return
			}
		}
	}
}

// Beacon implements tortoise.Reader.
func (h history) Beacon(epoch wire.EpochID) (wire.Beacon, bool) {
	b, ok := h.db.beacons[epoch]
	return b, ok
}

// Opinion implements tortoise.Reader.
func (h history) Opinion(layer wire.LayerID) (wire.Hash32, bool) { return h.db.aggregated(layer) }

// Blocks implements tortoise.Reader.
func (h history) Blocks(layer wire.LayerID) (out []tortoise.RecoveredBlock) {
	row := h.db.layers[layer]
	if row == nil {
		return nil
	}
	for _, id := range row.blocks {
		valid, decided := row.valid[id]
		out = append(out, tortoise.RecoveredBlock{
			Header: header(h.db.blocks[id]), Valid: valid, Invalid: decided && !valid,
		})
	}
	return out
}

// HareOutput implements tortoise.Reader.
func (h history) HareOutput(layer wire.LayerID) (wire.BlockID, bool) {
	if row := h.db.layers[layer]; row != nil {
		return block.Output(row.outputs)
	}
	return wire.BlockID{}, false
}

// Ballots implements tortoise.Reader.
func (h history) Ballots(layer wire.LayerID) (out []tortoise.Ballot) {
	for _, b := range h.db.voted[layer] {
		out = append(out, tortoise.BallotOf(b))
	}
	return out
}

// Coin implements tortoise.Reader.
func (h history) Coin(layer wire.LayerID) (coin, known bool) {
	if row := h.db.layers[layer]; row != nil && row.coin != nil {
		return *row.coin, true
	}
	return false, false
}

// Err implements tortoise.Reader.
func (h history) Err() error { return nil }
