package tortoise

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// OnATX adds an ATX's weight to its target epoch (spec 06 §9.6). The ATX must be in the
// index, and OnATX must be called once, before its ballots. It fails with
// RuleWeightOverflow if the weight is too large.
func (t *Tortoise) OnATX(target wire.EpochID, atx ATX) error {
	err := t.addWeight(t.epochAt(target), &atx)
	if err == nil && target == t.epochOf(t.last) {
		t.updateLocalThreshold()
	}
	return err
}

func (t *Tortoise) addWeight(e *epoch, atx *ATX) error {
	if t.IsMalicious(atx.Node) {
		return nil
	}
	sum, ok := e.weight.AddChecked(fixed.FromUint64(atx.Weight))
	if !ok || atx.Weight > math.MaxInt64 {
		return violation(RuleWeightOverflow, "ATX of %s weighs %d", atx.Node, atx.Weight)
	}
	e.weight = sum
	e.total += min(atx.Weight, math.MaxUint64-e.total)
	t.expected.stale = true
	return nil
}

// OnMalfeasance excludes an identity's later ballots and ATXs from counting. Earlier
// ones still count (spec 06 §9.6).
func (t *Tortoise) OnMalfeasance(node wire.NodeID) { t.malicious[node] = struct{}{} }

// IsMalicious reports whether OnMalfeasance was called for the identity.
func (t *Tortoise) IsMalicious(node wire.NodeID) bool {
	_, malicious := t.malicious[node]
	return malicious
}

// OnBeacon sets an epoch's beacon.
func (t *Tortoise) OnBeacon(id wire.EpochID, beacon wire.Beacon) {
	if id < t.epochOf(t.evicted+1) {
		return
	}
	e := t.epochAt(id)
	e.beacon = beacon
	e.hasBeacon = true
	t.countWaiting(id)
}

// OnWeakCoin sets hare's weak coin of a layer.
func (t *Tortoise) OnWeakCoin(id wire.LayerID, coin bool) {
	l := t.layers.at(id)
	if l == nil {
		return
	}
	l.coin = against
	if coin {
		l.coin = support
	}
}

// OnBlock adds a block that is stored (spec 06 §9.6).
func (t *Tortoise) OnBlock(header wire.Vote) {
	l := t.layers.at(header.LayerID)
	if l == nil {
		return
	}
	if known := l.block(header.ID, header.Height); known != nil {
		known.data = true
		return
	}
	t.register(l, &block{id: header.ID, layer: header.LayerID, height: header.Height, data: true})
}

// HasBlock reports whether OnBlock was called for a block of a layer that is not evicted.
func (t *Tortoise) HasBlock(layer wire.LayerID, id wire.BlockID) bool {
	l := t.layers.get(layer)
	return l != nil && slices.ContainsFunc(l.blocks, func(b *block) bool { return b.id == id && b.data })
}

// register adds a new block to its layer.
func (t *Tortoise) register(l *layer, b *block) {
	if l.terminated {
		b.hare = against
	}
	b.registered = true
	l.insert(b)
	t.updateRefHeight(l, b)
	t.countLateBlock(b)
}

// OnHareOutput sets hare's output of a layer; zero is the empty block. OnBlock must be
// called before (spec 06 §9.6).
func (t *Tortoise) OnHareOutput(id wire.LayerID, output wire.BlockID) {
	l := t.layers.at(id)
	if l == nil {
		return
	}
	same := l.setHareOutput(output)
	affectsOpinions := id <= t.processed && within(t.params.Hdist, id, t.last)
	if !same && affectsOpinions {
		t.recomputeOpinions(id, true)
	}
}

// setHareOutput sets the output and reports whether it was the same before.
func (l *layer) setHareOutput(output wire.BlockID) bool {
	l.terminated = true
	same := false
	for _, b := range l.blocks {
		if b.hare == support {
			same = b.id == output
		}
	}
	for _, b := range l.blocks {
		b.hare = against
		if b.id == output {
			b.hare = support
		}
	}
	return same
}

// updateLast sets the last layer, which never decreases.
func (t *Tortoise) updateLast(last wire.LayerID) {
	if last <= t.last {
		return
	}
	before := t.epochOf(t.last)
	t.last = last
	t.layers.extend(last)
	if t.epochOf(last) != before {
		t.updateLocalThreshold()
	}
}
