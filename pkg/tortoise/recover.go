package tortoise

import (
	"iter"

	"github.com/smeshery/smeshery/pkg/wire"
)

// RecoveredBlock is a stored block with its stored validity; neither is undecided.
type RecoveredBlock struct {
	Header         wire.Vote
	Valid, Invalid bool
}

// Reader provides the stored objects of a node. For layers and epochs without an entry
// the result is empty, zero or not ok.
type Reader interface {
	// Snapshot returns the last snapshot, nil if there is none. Inputs returns the
	// calls that changed the state after it, in order.
	Snapshot() []byte
	Inputs() iter.Seq[Input]

	// LastCounted returns the highest layer that has a ballot or was processed,
	// LastApplied the last applied one, and LastValid the highest one with a valid
	// block.
	LastCounted() wire.LayerID
	LastApplied() wire.LayerID
	LastValid() wire.LayerID
	// LastLayer and LastEpoch return the highest with any stored object: an epoch's
	// beacon or ATXs, and hare's output, may be stored long before its ballots.
	LastLayer() wire.LayerID
	LastEpoch() wire.EpochID
	// Malicious returns all identities with a malfeasance proof.
	Malicious() []wire.NodeID
	ATXs(target wire.EpochID) iter.Seq[ATX]
	Beacon(epoch wire.EpochID) (wire.Beacon, bool)
	// Opinion returns the aggregated hash of a layer.
	Opinion(layer wire.LayerID) (wire.Hash32, bool)
	Blocks(layer wire.LayerID) []RecoveredBlock
	// HareOutput returns the output of spec 06 §11.6.
	HareOutput(layer wire.LayerID) (wire.BlockID, bool)
	// Ballots returns those of the layer's digests, the oldest first. Restore asks for one layer after
	// the other, changes the result, and does not retain it.
	Ballots(layer wire.LayerID) []Ballot
	Coin(layer wire.LayerID) (coin, known bool)
	// Err returns the first read error. After an error, all other results are invalid.
	Err() error
}

// Restore returns the state before the node stopped. With a valid snapshot and the
// later inputs, it is exactly the same; otherwise it is rebuilt from the stored objects
// (spec 06 §9.14), and Updates may return results that were already applied. The error
// is that of r.
func Restore(params Params, index ATXIndex, r Reader) (*Tortoise, error) {
	if snapshot := r.Snapshot(); snapshot != nil && r.Err() == nil {
		if t, err := fromSnapshot(params, index, snapshot); err == nil {
			for in := range r.Inputs() {
				// Inputs that were rejected are rejected again.
				_, _ = t.Apply(in)
			}
			return t, r.Err()
		}
	}
	t := New(params, index)
	t.rebuild(r)
	return t, r.Err()
}

// rebuild implements spec 06 §9.14. In addition, it restores objects after the last
// ballot and hare's outputs of old layers, so that after a restart a node votes and applies as
// without one.
func (t *Tortoise) rebuild(r Reader) {
	start := t.startOfRecovery(r)
	for _, node := range r.Malicious() {
		t.OnMalfeasance(node)
	}
	if valid := r.LastValid(); valid > 0 {
		t.verified = valid
	}
	last := r.LastCounted()
	t.updateLast(last)
	for e := t.epochOf(start); e <= r.LastEpoch() && r.Err() == nil; e++ {
		t.recoverEpoch(r, e)
	}
	for id := start; id <= r.LastLayer() && r.Err() == nil; id++ {
		t.recoverLayer(r, id)
	}
	if last < start || r.Err() != nil {
		return
	}
	t.Tally(last)
	for id := r.LastValid(); id >= start; id-- {
		opinion, known := r.Opinion(id)
		if !known || opinion == (wire.Hash32{}) {
			continue
		}
		if applied, _ := t.OnApplied(id, opinion); applied {
			return
		}
	}
}

// RecoveryStart returns the first layer whose objects Restore reads, given the last applied one: the
// one after genesis, or the first of the epoch in which the window starts, because all reference
// ballots of later ballots are after it.
func (p *Params) RecoveryStart(applied wire.LayerID) wire.LayerID {
	first := applied - min(applied, wire.LayerID(p.WindowAt(applied)))
	return max(p.EffectiveGenesis+1, first.Epoch(p.LayersPerEpoch).FirstLayer(p.LayersPerEpoch))
}

// startOfRecovery returns RecoveryStart, or the layer after genesis if the opinions there are unknown.
func (t *Tortoise) startOfRecovery(r Reader) wire.LayerID {
	start, x := t.params.EffectiveGenesis+1, t.params.RecoveryStart(r.LastApplied())
	if x == start {
		return start
	}
	prev, ok := r.Opinion(x - 1)
	opinion, also := r.Opinion(x)
	if !ok || !also {
		return start
	}
	t.recoverFrom(x, opinion, prev)
	return x
}

func (t *Tortoise) recoverEpoch(r Reader, id wire.EpochID) {
	for atx := range r.ATXs(id) {
		// A weight that is too large was also rejected before.
		_ = t.OnATX(id, atx)
	}
	if beacon, ok := r.Beacon(id); ok {
		t.OnBeacon(id, beacon)
	}
}

func (t *Tortoise) recoverLayer(r Reader, id wire.LayerID) {
	blocks := r.Blocks(id)
	var hare *wire.BlockID
	// Hare's output counts however old it is: an undecided block is applied by it, and a standalone
	// network votes by it when new weight has made the margin of a decided block too small.
	if within(t.params.Hdist, id, t.last) || len(blocks) > 0 {
		if output, ok := r.HareOutput(id); ok {
			hare = &output
		}
	}
	t.recoverBlocks(id, blocks, hare)
	t.recoverBallots(r.Ballots(id))
	if coin, known := r.Coin(id); known {
		t.OnWeakCoin(id, coin)
	}
}

// recoverBallots adds the ballots of a layer in their order, except that a ballot waits for a
// reference that comes after it.
func (t *Tortoise) recoverBallots(ballots []Ballot) {
	var waiting []*Ballot
	for i := range ballots {
		// In a loop of their own, the look-ups wait for memory in parallel.
		atx, _ := t.index.ATX(t.epochOf(ballots[i].Layer), ballots[i].ATX)
		ballots[i].Smesher = atx.Node
	}
	for i := range ballots {
		if b := &ballots[i]; b.EpochData == nil && !t.Knows(b.Ref) {
			waiting = append(waiting, b)
		} else {
			t.recoverBallot(b)
		}
	}
	for _, b := range waiting {
		t.recoverBallot(b)
	}
}

// recoverFrom makes a layer the first one that is retained, with two stored opinions
// (spec 06 §9.14 step 2).
func (t *Tortoise) recoverFrom(id wire.LayerID, opinion, prev wire.Hash32) {
	t.evicted = id - 1
	t.pending, t.verified, t.last = id, id, id
	t.processed = id - 1
	t.before = prev
	t.layers = newLayers(id)
	t.layers.extend(id)
	l := t.layers.get(id)
	l.opinion, l.linked, l.pinned, l.terminated = opinion, true, true, true
	t.expected.stale = true
}

// recoverBlocks adds a layer's stored blocks and hare's output, nil if there is none
// (spec 06 §9.14).
func (t *Tortoise) recoverBlocks(id wire.LayerID, blocks []RecoveredBlock, hare *wire.BlockID) {
	l := t.layers.at(id)
	if l == nil {
		return
	}
	for _, stored := range blocks {
		b := l.block(stored.Header.ID, stored.Header.Height)
		if b == nil {
			b = &block{id: stored.Header.ID, layer: id, height: stored.Header.Height}
			t.register(l, b)
		}
		switch {
		case stored.Valid:
			b.validity = support
		case stored.Invalid:
			b.validity = against
		}
		b.data = true
	}
	switch {
	case hare != nil:
		t.OnHareOutput(id, *hare)
	case !within(t.params.Hdist, id, t.last):
		l.terminated = true
		for _, b := range l.blocks {
			if b.validity == neutral {
				b.validity = against
			}
		}
	}
}

// recoverBallot adds a stored ballot. It returns false if the ballot cannot be used any
// more.
func (t *Tortoise) recoverBallot(b *Ballot) bool {
	t.recovering = true
	defer func() { t.recovering = false }()
	return t.OnBallot(b) == nil
}
