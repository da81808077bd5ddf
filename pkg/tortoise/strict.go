package tortoise

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// declaration is what all ballots of an ATX must agree on in a strict epoch.
type declaration struct {
	beacon wire.Beacon
	slots  uint32
}

// Claim compares the slots that an ATX has declared in an epoch with the known weight and with its other ballots (spec
// 10 §5). Without the strict rules, and for an unknown ATX, each claim is plausible.
func (t *Tortoise) Claim(target wire.EpochID, id wire.ATXID, slots uint32) strict.Claim {
	e := t.epochs[target]
	atx, known := t.index.ATX(target, id)
	if e == nil || !known || !t.params.Strict.InEpoch(target) {
		return strict.Plausible
	}
	if _, contradicted := e.contradicted[id]; contradicted {
		return strict.Contradicted
	}
	return t.params.Strict.ClaimOf(target, slots, atx.Weight, e.total)
}

// Weight returns the weight of the ATXs for an epoch, without those whose identities were malicious when they arrived.
func (t *Tortoise) Weight(target wire.EpochID) uint64 {
	if e := t.epochs[target]; e != nil {
		return e.total
	}
	return 0
}

// isConcentrated reports whether a ballot has so few slots that it would outweigh the ballots of many layers.
func (t *Tortoise) isConcentrated(layer wire.LayerID, slots uint32, atxWeight uint64) bool {
	rules := &t.params.Strict
	if !rules.InLayer(layer) {
		return false
	}
	target := t.epochOf(layer)
	return rules.ClaimOf(target, slots, atxWeight, t.Weight(target)) == strict.Concentrated
}

// delayOf returns the number of layers after which the delayed ballots of a layer count. Such a ballot may have the
// weight that its identity has in a whole epoch, so the strict rules let all others vote for an epoch first.
func (t *Tortoise) delayOf(layer wire.LayerID) uint32 {
	if t.params.Strict.InLayer(layer) {
		return max(t.params.BadBeaconDelay, t.params.LayersPerEpoch)
	}
	return t.params.BadBeaconDelay
}

// recordDeclaration compares a new ballot with the earlier ones of its ATX. If they differ, the ballot loses its
// weight, and the next Tally withdraws the weight of the earlier ones. So the order of their arrival does not matter.
func (t *Tortoise) recordDeclaration(b *ballot) {
	if !t.params.Strict.InLayer(b.layer) {
		return
	}
	if t.contradicts(t.epochOf(b.layer), b.atx, declaration{b.beacon, b.slots}) {
		b.weightless = true
	}
}

// recallDeclarations records what the ballots of an evicted layer have declared, which a restart must not forget.
func (t *Tortoise) recallDeclarations(layer wire.LayerID, ballots []Ballot) {
	target := t.epochOf(layer)
	if !t.params.Strict.InEpoch(target) || target < t.epochOf(t.evicted+1) {
		return
	}
	for i := range ballots {
		if data := ballots[i].EpochData; data != nil {
			t.contradicts(target, ballots[i].ATX, declaration{data.Beacon, data.Slots})
		}
	}
}

// contradicts records a declaration of an ATX, and reports whether that ATX has made different ones by now.
func (t *Tortoise) contradicts(target wire.EpochID, id wire.ATXID, d declaration) bool {
	e := t.epochAt(target)
	if _, contradicted := e.contradicted[id]; contradicted {
		return true
	}
	atx, known := t.index.ATX(target, id)
	if !known || e.declare(atx.Number, d) {
		return false
	}
	if e.contradicted == nil {
		e.contradicted = make(map[wire.ATXID]struct{})
	}
	e.contradicted[id] = struct{}{}
	t.toWithdraw[id] = struct{}{}
	return true
}

// declare stores the first declaration of an ATX, and reports whether d is equal to that.
func (e *epoch) declare(number uint32, d declaration) bool {
	if lacking := int(number) + 1 - len(e.declarations); lacking > 0 {
		e.declarations = append(e.declarations, make([]declaration, lacking)...)
	}
	if e.declarations[number] == (declaration{}) {
		e.declarations[number] = d
	}
	return e.declarations[number] == d
}

// withdrawContradicted takes the weight from the stored ballots of newly contradicted ATXs, and counts all votes again.
// It does so once for any number of them, because it reads the whole window.
func (t *Tortoise) withdrawContradicted() {
	if len(t.toWithdraw) == 0 {
		return
	}
	for _, l := range t.layers.row {
		l.withdraw(t.toWithdraw)
		l.resetMargins()
	}
	for _, l := range t.layers.ahead {
		l.withdraw(t.toWithdraw)
	}
	clear(t.toWithdraw)

	t.recountVerifying(t.evicted + 1)
	clear(t.delayed)
	t.counted = max(t.evicted, t.params.EffectiveGenesis)
	if t.mode == Full {
		t.becomeFull()
	}
}

// withdraw makes the ballots of some ATXs weightless.
func (l *layer) withdraw(atxs map[wire.ATXID]struct{}) {
	for i := range l.ballots {
		if _, listed := atxs[l.ballots[i].atx]; !listed {
			continue
		}
		k := l.kinds[l.ballots[i].kind]
		k.weightless = true
		l.ballots[i].kind = l.intern(k)
		l.weights = nil
	}
}

func (l *layer) resetMargins() {
	l.cast = fixed.Num{}
	l.emptyMargin = fixed.Num{}
	for _, b := range l.blocks {
		b.margin = fixed.Num{}
	}
}

// HasBallot reports whether an ATX has a ballot in a layer. It reads all ballots of the layer.
func (t *Tortoise) HasBallot(id wire.LayerID, atx wire.ATXID) bool {
	l := t.layers.get(id)
	return l != nil && slices.ContainsFunc(l.ballots, func(r row) bool { return r.atx == atx })
}

// waitsForBeacon reports whether a ballot cannot be counted yet, so that this node must not vote in a layer. Under the
// strict rules only the layer's own epoch matters: anybody can add a ballot to a past epoch that never had a beacon.
func (t *Tortoise) waitsForBeacon(current wire.LayerID) bool {
	if !t.params.Strict.InLayer(current) {
		return len(t.retry) > 0
	}
	return slices.ContainsFunc(t.retry, func(p place) bool { return t.epochOf(p.layer) == t.epochOf(current) })
}

// awaitsBeacon reports whether a layer is strict, and its ballots are still in the queue of retries. They have no
// weight until countWaiting gives it to them, or counting the window again would count them twice.
func (t *Tortoise) awaitsBeacon(layer wire.LayerID) bool {
	if !t.params.Strict.InLayer(layer) {
		return false
	}
	e := t.epochs[t.epochOf(layer)]
	return e == nil || !e.hasBeacon
}

// countWaiting counts the ballots of a strict epoch whose beacon has arrived. Those of other epochs may be before them
// in the queue, and may never get a beacon.
func (t *Tortoise) countWaiting(target wire.EpochID) {
	if t.params.Strict.InEpoch(target) {
		t.retry = slices.DeleteFunc(t.retry, func(p place) bool { return t.epochOf(p.layer) == target && t.count(p) })
	}
}

// opinionOf returns the hash that the votes of a ballot must have. A copy with fewer proofs thus has wrong votes.
func (t *Tortoise) opinionOf(b *Ballot) wire.Hash32 {
	return t.params.Strict.BindProofs(b.Layer, b.Opinion, b.Proofs)
}

// checkSupport refuses a vote for several blocks of a strict layer. Each ballot could otherwise add invented blocks to
// those of its base, so that the memory would grow with the square of the ballots (spec 10 §4).
func (t *Tortoise) checkSupport(layer wire.LayerID, vote *layerVote) error {
	if len(vote.support) > 1 && t.params.Strict.InLayer(layer) {
		return violation(RuleSeveralBlocks, "%d in layer %d", len(vote.support), layer)
	}
	return nil
}

// supportOnlyFirst turns the support for any further block of a layer into a vote against it.
func supportOnlyFirst(votes []int8) {
	for i := slices.Index(votes, support) + 1; i < len(votes); i++ {
		if votes[i] == support {
			votes[i] = against
		}
	}
}
