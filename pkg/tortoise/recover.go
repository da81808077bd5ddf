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
	// ATXsByID calls found for each ID that the ATXIndex has, with its place in the list.
	ATXsByID(target wire.EpochID, ids []wire.ATXID, found func(i int, atx ATX))
	Beacon(epoch wire.EpochID) (wire.Beacon, bool)
	// Opinion returns the aggregated hash of a layer.
	Opinion(layer wire.LayerID) (wire.Hash32, bool)
	Blocks(layer wire.LayerID) []RecoveredBlock
	// HareOutput returns the output of spec 06 §11.6.
	HareOutput(layer wire.LayerID) (wire.BlockID, bool)
	// Ballots returns the ballots in the layer's digests, the oldest first. Restore asks for one layer after
	// the other, changes the result, and does not retain it.
	Ballots(layer wire.LayerID) []Ballot
	// Ballot returns one ballot with the votes that it arrived with. Honest histories need few calls.
	Ballot(id wire.BallotID) (Ballot, bool)
	Coin(layer wire.LayerID) (coin, known bool)
	// Err returns the first read error. After an error, all other results are invalid.
	Err() error
}

// Restore rebuilds the state from the stored objects (spec 06 §9.14). Updates may then return
// results that were already applied. The error comes from r.
func Restore(params Params, index ATXIndex, r Reader) (*Tortoise, error) {
	t := New(params, index)
	t.rebuild(r)
	return t, r.Err()
}

// rebuild implements spec 06 §9.14. In addition, it restores objects after the last
// ballot and hare's outputs of old layers, so that after a restart a node votes and applies as
// without one.
func (t *Tortoise) rebuild(r Reader) {
	start, references := t.startOfRecovery(r)
	for _, node := range r.Malicious() {
		t.OnMalfeasance(node)
	}
	if valid := r.LastValid(); valid > 0 {
		t.verified = valid
	}
	last := r.LastCounted()
	t.updateLast(last)
	atxs := 0
	for e := t.epochOf(start); e <= r.LastEpoch() && r.Err() == nil; e++ {
		atxs = max(atxs, t.recoverEpoch(r, e))
	}
	t.reserveBallots(atxs, uint32(max(last, start)-start))
	var memory recoveryMemory
	for id, end := start, r.LastLayer(); id <= end && r.Err() == nil; id++ {
		t.recoverLayer(r, id, references, &memory)
	}
	if last < start || r.Err() != nil {
		return
	}
	if epoch := t.epochOf(start); start > t.params.RecoveryStart(r.LastApplied()) {
		t.epochAt(epoch).height = MedianHeight(t.index.Heights(epoch)) // its first layer is not processed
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

// references has the epoch data that ballots in evicted layers declare or inherit.
type references map[wire.BallotID]*EpochData

// startOfRecovery returns the first layer to retain; the one after genesis if the opinions for a later
// one are unknown.
//
// The specification counts all layers from RecoveryStart on, and then evicts those before the window
// of the verified layer: up to an epoch, which doubles time and memory. Their votes are only on
// layers that are evicted, too. So they are read just for the ballots that later ones can refer to.
func (t *Tortoise) startOfRecovery(r Reader) (wire.LayerID, references) {
	genesis := t.params.EffectiveGenesis
	first := t.params.RecoveryStart(r.LastApplied())
	verified := min(r.LastValid(), r.LastApplied())
	start := verified - min(verified, wire.LayerID(max(t.params.WindowAt(verified), t.params.Hdist)))
	for _, x := range []wire.LayerID{max(start, first), first} {
		prev, hasPrev := r.Opinion(x - 1)
		opinion, hasOpinion := r.Opinion(x)
		hasBothOpinions := hasPrev && hasOpinion
		if x > genesis+1 && hasBothOpinions {
			t.recoverFrom(x, opinion, prev)
			return x, t.readReferences(r, first, x)
		}
	}
	return genesis + 1, make(references)
}

// readReferences reads the layers from first to before end. It omits ballots of identities with one
// slot, which seldom have one in a later layer.
func (t *Tortoise) readReferences(r Reader, first, end wire.LayerID) references {
	found := make(references)
	for id := first; id < end && r.Err() == nil; id++ {
		ballots := r.Ballots(id)
		t.recallDeclarations(id, ballots)
		for i := range ballots {
			if b := &ballots[i]; found.resolve(b) && b.EpochData.Slots > 1 {
				found[b.ID] = b.EpochData
			}
		}
	}
	return found
}

// resolve gives a ballot the epoch data of its reference, and reports whether it has any then.
func (x references) resolve(b *Ballot) bool {
	if b.EpochData == nil {
		b.EpochData = x[b.Ref]
		b.inherited = true
	}
	return b.EpochData != nil
}

// read adds a ballot, and those through which it inherits. They may be in any layer of the epoch.
func (x references) read(r Reader, id wire.BallotID) {
	var path []wire.BallotID
	for x[id] == nil {
		b, ok := r.Ballot(id)
		if !ok {
			return
		}
		x[id] = b.EpochData
		if b.EpochData == nil {
			path = append(path, id)
			id = b.Ref
		}
	}
	for _, heir := range path {
		x[heir] = x[id]
	}
}

// reserveBallots makes room for the ballots of some layers, before any is stored. Nearly each ATX makes one ballot in
// its epoch.
func (t *Tortoise) reserveBallots(atxs int, layers uint32) {
	epoch := int64(t.params.LayersPerEpoch)
	t.places = newPlaces(int(int64(atxs)*min(int64(layers), epoch)/epoch), t.params.Seed)
}

// recoverEpoch adds the weight and the beacon of an epoch, and returns the number of its ATXs.
func (t *Tortoise) recoverEpoch(r Reader, id wire.EpochID) (atxs int) {
	var e *epoch
	for atx := range r.ATXs(id) {
		atxs++
		if e == nil {
			e = t.epochAt(id)
		}
		// A weight that is too large was also rejected before.
		_ = t.addWeight(e, &atx)
	}
	t.updateLocalThreshold()
	if beacon, ok := r.Beacon(id); ok {
		t.OnBeacon(id, beacon)
	}
	return atxs
}

func (t *Tortoise) recoverLayer(r Reader, id wire.LayerID, evicted references, memory *recoveryMemory) {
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
	t.recoverBallots(r, id, evicted, memory)
	if coin, known := r.Coin(id); known {
		t.OnWeakCoin(id, coin)
	}
}

// recoverFrom makes a layer the first one that is retained, with two stored opinions
// (spec 06 §9.14 step 2).
func (t *Tortoise) recoverFrom(id wire.LayerID, opinion, prev wire.Hash32) {
	t.evicted = id - 1
	t.pending = id
	t.verified = id
	t.last = id
	t.processed = id - 1
	t.before = prev
	t.layers = newLayers(id)
	t.layers.extend(id)
	l := t.layers.get(id)
	l.opinion = opinion
	l.linked = true
	l.pinned = true
	l.terminated = true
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
