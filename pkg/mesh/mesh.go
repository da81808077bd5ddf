package mesh

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrOrder means that a layer cannot be applied, because the previous one was not processed.
var ErrOrder = errors.New("layers not in order")

// Applied reads the applied markers.
type Applied interface {
	// Block returns the block applied in the layer, zero for an empty layer; ok is
	// false if the layer was not applied.
	Block(wire.LayerID) (wire.BlockID, bool)
	// Last returns the highest layer with a marker.
	Last() wire.LayerID
}

// Mesh holds the markers of spec 06 §12.1.
type Mesh struct {
	processed, inState wire.LayerID
	// waiting has the processed layers above the first that is not processed.
	waiting map[wire.LayerID]bool
}

// Restore returns a mesh with stored markers. In a new node all are the effective genesis.
func Restore(processed, inState wire.LayerID) *Mesh {
	return &Mesh{
		processed: processed, inState: inState, waiting: make(map[wire.LayerID]bool),
	}
}

// Processed returns the layer up to which all layers are processed.
func (m *Mesh) Processed() wire.LayerID { return m.processed }

// InState returns the last layer applied to the state.
func (m *Mesh) InState() wire.LayerID { return m.inState }

// Advance marks a layer as processed.
func (m *Mesh) Advance(layer wire.LayerID) {
	if layer <= m.processed {
		return
	}
	m.waiting[layer] = true
	for m.waiting[m.processed+1] {
		m.processed++
		delete(m.waiting, m.processed)
	}
}

// Reverted records that layers above to were reverted in the state.
func (m *Mesh) Reverted(to wire.LayerID) { m.inState = to }

// Applied records that a step was executed.
func (m *Mesh) Applied(layer wire.LayerID) { m.inState = max(m.inState, layer) }

// BlockValidity is a block's validity to store.
type BlockValidity struct {
	ID    wire.BlockID
	Valid bool
}

// Step applies one layer.
type Step struct {
	Layer wire.LayerID
	// Block is zero for an empty layer.
	Block wire.BlockID
	// Execute is false if the block is already applied and only the markers change.
	Execute bool
	// Opinion is the aggregated hash to store.
	Opinion wire.Hash32
	// Verified steps are reported back to the tortoise.
	Verified bool
	Validity []BlockValidity
}

// Plan is what the caller executes, in this order: revert, clear the markers above, the steps.
type Plan struct {
	// Revert: the state is reverted to RevertTo; applied block, state hash and
	// aggregated hash of all layers above are then cleared.
	Revert   bool
	RevertTo wire.LayerID
	Steps    []Step
	// Missing lists the blocks to fetch. The steps of the plan are executed all the
	// same.
	Missing []wire.BlockID
	// Err is ErrOrder if the steps end before the updates, because a layer in between
	// was not processed.
	Err error
}

// Process turns the tortoise's updates into a plan (spec 06 §12.2 steps 3 to 5).
func (m *Mesh) Process(updates []Update, applied Applied) Plan {
	var p Plan
	updates = m.applicable(updates, &p)
	m.consistency(updates, applied, &p)
	next := applied.Last() + 1
	if p.Revert {
		next = p.RevertTo + 1
	}
	for i := range updates {
		u := &updates[i]
		target := u.FirstValid()
		isDecided := u.Verified || u.Leading != nil
		if !isDecided && wire.IsZero(target) {
			return p
		}
		have, done := applied.Block(u.Layer)
		execute := !done || have != target || p.Revert && u.Layer > p.RevertTo
		if execute {
			if u.Layer != next {
				p.Err = fmt.Errorf("%w: layer %d after %d", ErrOrder, u.Layer, next-1)
				return p
			}
			next++
		}
		p.Steps = append(p.Steps, Step{
			Layer: u.Layer, Block: target, Execute: execute, Opinion: u.Opinion,
			Verified: u.Verified, Validity: validity(u),
		})
	}
	return p
}

// applicable cuts the updates at the first layer with a missing block, and adds all
// missing blocks to the plan.
func (m *Mesh) applicable(updates []Update, p *Plan) []Update {
	cut := len(updates)
	for i := range updates {
		ids := updates[i].Missing()
		if len(ids) > 0 && len(p.Missing) == 0 {
			cut = i
			if updates[i].Layer <= m.inState+1 {
				cut = 0
			}
		}
		p.Missing = append(p.Missing, ids...)
	}
	return updates[:cut]
}

// consistency finds the lowest layer whose applied block differs from the valid one.
func (m *Mesh) consistency(updates []Update, applied Applied, p *Plan) {
	for i := range updates {
		u := &updates[i]
		if have, done := applied.Block(u.Layer); done && have != u.FirstValid() {
			p.Revert = true
			p.RevertTo = u.Layer - 1
			return
		}
	}
}

func validity(u *Update) (out []BlockValidity) {
	for _, b := range u.Blocks {
		if b.Flags&Data != 0 && b.Flags&(Valid|Invalid) != 0 {
			out = append(out, BlockValidity{ID: b.ID, Valid: b.Flags&Valid != 0})
		}
	}
	return out
}
