package consensustest

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// change changes the row of a layer, which it adds if necessary.
func (t *Tables) change(layer wire.LayerID, f func(*db.Layer)) {
	row := t.layers[layer]
	row.Layer = layer
	f(&row)
	t.layers[layer] = row
}

// LayersFrom implements db.Queries.
func (t *Tables) LayersFrom(_ context.Context, from wire.LayerID) (out []db.Layer, _ error) {
	defer t.lock()()
	for _, layer := range slices.Sorted(maps.Keys(t.layers)) {
		if layer >= from {
			out = append(out, t.layers[layer])
		}
	}
	return out, nil
}

// SetCoin implements db.Queries.
func (t *Tables) SetCoin(_ context.Context, layer wire.LayerID, coin bool) error {
	defer t.lock()()
	t.change(layer, func(row *db.Layer) { row.Coin = cmp.Or(row.Coin, &coin) })
	return nil
}

// SetProcessed implements db.Queries.
func (t *Tables) SetProcessed(_ context.Context, first, last wire.LayerID) error {
	defer t.lock()()
	for layer := first; layer <= last; layer++ {
		t.change(layer, func(row *db.Layer) { row.Processed = true })
	}
	return nil
}

// LastProcessed implements db.Queries.
func (t *Tables) LastProcessed(context.Context) (last wire.LayerID, _ error) {
	defer t.lock()()
	for layer, row := range t.layers {
		if row.Processed {
			last = max(last, layer)
		}
	}
	return last, nil
}

// SetHashes implements db.Queries.
func (t *Tables) SetHashes(_ context.Context, steps ...mesh.Step) error {
	defer t.lock()()
	for i := range steps {
		t.change(steps[i].Layer, func(row *db.Layer) { row.Hash = new(steps[i].Opinion) })
	}
	return nil
}

// Rewind implements db.Queries.
func (t *Tables) Rewind(_ context.Context, processed, current wire.LayerID, epoch wire.EpochID) error {
	defer t.lock()()
	t.finality.Final = min(t.finality.Final, processed)
	deleteAfter(t.layers, current)
	deleteAfter(t.outputs, current)
	deleteAfter(t.beacons, epoch)
	deleteAfter(t.prepared, epoch)
	maps.DeleteFunc(t.schedules, func(s scheduled, _ db.Schedule) bool { return s.epoch > epoch })
	for layer := range t.layers {
		t.change(layer, func(row *db.Layer) { row.Processed = row.Processed && layer <= processed })
	}
	return nil
}

func deleteAfter[K cmp.Ordered, V any](rows map[K]V, last K) {
	maps.DeleteFunc(rows, func(key K, _ V) bool { return key > last })
}

// ClearHashes implements db.Queries.
func (t *Tables) ClearHashes(_ context.Context, above wire.LayerID) error {
	defer t.lock()()
	t.finality.Final = min(t.finality.Final, above)
	for layer := range t.layers {
		if layer > above {
			t.change(layer, func(row *db.Layer) { row.Hash = nil })
		}
	}
	return nil
}

// AggregatedHash implements db.Queries.
func (t *Tables) AggregatedHash(_ context.Context, layer wire.LayerID) (wire.Hash32, error) {
	defer t.lock()()
	return *cmp.Or(t.layers[layer].Hash, new(wire.Hash32)), nil
}

// LastFollowed implements db.Queries.
func (t *Tables) LastFollowed(context.Context) (last wire.LayerID, _ error) {
	defer t.lock()()
	for layer, row := range t.layers {
		if row.Hash != nil {
			last = max(last, layer)
		}
	}
	return last, nil
}

// LastSettled implements db.Queries.
func (t *Tables) LastSettled(ctx context.Context) (last wire.LayerID, _ error) {
	followed, err := t.LastFollowed(ctx)
	defer t.lock()()
	for _, v := range t.validity {
		if v.Valid && v.Layer <= followed {
			last = max(last, v.Layer)
		}
	}
	return last, err
}

// Finality implements db.Queries.
func (t *Tables) Finality(context.Context) (db.Finality, error) {
	defer t.lock()()
	return t.finality, nil
}

// SetFinality implements db.Queries.
func (t *Tables) SetFinality(_ context.Context, f db.Finality) error {
	defer t.lock()()
	if f.Voters == nil {
		f.Voters = t.finality.Voters
	}
	t.finality = f
	return nil
}

// SetTrustedHistory implements db.Queries.
func (t *Tables) SetTrustedHistory(_ context.Context, h *tortoise.History) error {
	defer t.lock()()
	t.trusted = *h
	return nil
}

// TrustedHistory implements db.Queries.
func (t *Tables) TrustedHistory(_ context.Context, from wire.LayerID) (tortoise.History, error) {
	defer t.lock()()
	if t.trusted.Last < from {
		return tortoise.History{}, nil
	}
	return t.trusted, nil
}

// SetValidity implements db.Queries.
func (t *Tables) SetValidity(_ context.Context, steps []mesh.Step) error {
	defer t.lock()()
	for i := range steps {
		for _, v := range steps[i].Validity {
			layer := cmp.Or(t.validity[v.ID].Layer, steps[i].Layer)
			t.validity[v.ID] = db.Validity{Block: v.ID, Layer: layer, Valid: v.Valid}
		}
	}
	return nil
}

// ValidityFrom implements db.Queries.
func (t *Tables) ValidityFrom(_ context.Context, from wire.LayerID) ([]db.Validity, error) {
	defer t.lock()()
	rows := slices.SortedFunc(maps.Values(t.validity), func(a, b db.Validity) int {
		return wire.Compare20(a.Block, b.Block)
	})
	return slices.DeleteFunc(rows, func(v db.Validity) bool { return v.Layer < from }), nil
}

// InsertExecuting implements db.Queries.
func (t *Tables) InsertExecuting(_ context.Context, layer wire.LayerID) error {
	defer t.lock()()
	t.executing[layer] = true
	return nil
}

// DeleteExecuting implements db.Queries.
func (t *Tables) DeleteExecuting(_ context.Context, last wire.LayerID) error {
	defer t.lock()()
	maps.DeleteFunc(t.executing, func(layer wire.LayerID, _ bool) bool { return layer <= last })
	return nil
}

// Executing implements db.Queries.
func (t *Tables) Executing(context.Context) ([]wire.LayerID, error) {
	defer t.lock()()
	return slices.Sorted(maps.Keys(t.executing)), nil
}

// Certificates implements db.Queries.
func (t *Tables) Certificates(_ context.Context, layer wire.LayerID) ([]block.Row, error) {
	defer t.lock()()
	return slices.Clone(t.outputs[layer]), nil
}

// output returns the row of a block, which it adds if necessary.
func (t *Tables) output(layer wire.LayerID, id wire.BlockID) (row *block.Row, known bool) {
	at, known := slices.BinarySearchFunc(t.outputs[layer], id, func(r block.Row, id wire.BlockID) int {
		return wire.Compare20(r.Block, id)
	})
	if !known {
		t.outputs[layer] = slices.Insert(t.outputs[layer], at, block.Row{Block: id})
	}
	return &t.outputs[layer][at], known
}

// SaveCertificate implements db.Queries.
func (t *Tables) SaveCertificate(_ context.Context, s *block.Save) error {
	defer t.lock()()
	saved, _ := t.output(s.Layer, s.Certificate.BlockID)
	saved.Valid = true
	saved.Certificate = new(s.Certificate)
	saved.Certificate.Signatures = slices.Clone(s.Certificate.Signatures)
	for i := range t.outputs[s.Layer] {
		row := &t.outputs[s.Layer][i]
		row.Valid = (row.Valid || slices.Contains(s.Valid, row.Block)) && !slices.Contains(s.Invalid, row.Block)
	}
	return nil
}

// InsertOutput implements db.Queries.
func (t *Tables) InsertOutput(_ context.Context, layer wire.LayerID, row *block.Row) error {
	defer t.lock()()
	if stored, known := t.output(layer, row.Block); !known {
		stored.Valid = row.Valid
	}
	return nil
}

// OutputsFrom implements db.Queries.
func (t *Tables) OutputsFrom(_ context.Context, from wire.LayerID) (map[wire.LayerID][]block.Row, error) {
	defer t.lock()()
	out := make(map[wire.LayerID][]block.Row)
	for layer, rows := range t.outputs {
		for i := 0; i < len(rows) && layer >= from; i++ {
			out[layer] = append(out[layer], block.Row{Block: rows[i].Block, Valid: rows[i].Valid})
		}
	}
	return out, nil
}

// ValidOutputs implements db.Queries.
func (t *Tables) ValidOutputs(_ context.Context, from, to wire.LayerID) (count int, _ error) {
	defer t.lock()()
	for layer := from; layer <= to; layer++ {
		if slices.ContainsFunc(t.outputs[layer], func(r block.Row) bool { return r.Valid }) {
			count++
		}
	}
	return count, nil
}

// PruneCertificates implements db.Queries.
func (t *Tables) PruneCertificates(_ context.Context, oldest wire.LayerID) error {
	defer t.lock()()
	for layer := range oldest {
		for i := range t.outputs[layer] {
			t.outputs[layer][i].Certificate = nil
		}
	}
	return nil
}
