package tortoise

import (
	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// count counts a ballot in both modes. It returns false while its epoch has no beacon
// (spec 06 §9.8).
func (t *Tortoise) count(p place) bool {
	if p.layer-1 <= t.evicted {
		return true
	}
	if !t.countVerifying(t.layers.get(p.layer), int(p.at), int(p.at)+1) {
		return false
	}
	if p.layer <= t.counted {
		t.countFull([]place{p})
	}
	return true
}

// countVerifying compares the beacons of a layer's ballots from first to before end, and adds the
// weight of the good ones. It returns false while their epoch has no beacon.
func (t *Tortoise) countVerifying(l *layer, first, end int) bool {
	e := t.epochs[t.epochOf(l.id)]
	if e == nil || !e.hasBeacon {
		return false
	}
	for i := first; i < end; i++ {
		k := l.kinds[l.ballots[i].kind]
		mustWait := k.beacon != e.beacon || t.isConcentrated(l.id, k.slots, l.ballots[i].atxWeight)
		if k.delayed != mustWait {
			k.delayed = mustWait
			l.ballots[i].kind = l.intern(k)
		}
	}
	good := t.goodWeight(l, first, end)
	if good.IsZero() {
		return true
	}
	t.totalGood = t.totalGood.Add(good)
	for id := l.id; id <= t.processed; id++ {
		later := t.layers.get(id)
		later.goodUncounted = later.goodUncounted.Add(good)
	}
	return true
}

// goodWeight returns the weight of a layer's ballots from first to before end that count in
// verifying mode (spec 06 §9.8.1).
func (t *Tortoise) goodWeight(l *layer, first, end int) (good fixed.Num) {
	if t.awaitsBeacon(l.id) {
		return good
	}
	voted := t.layers.get(l.id - 1)
	for i := first; i < end; i++ {
		b := l.ballot(i)
		isGood := !b.delayed && b.opinion.hash == voted.opinion && voted.refHeight <= b.height
		if isGood {
			good = good.Add(b.weight())
		}
	}
	return good
}

// recountVerifying counts the ballots after a layer again (spec 06 §9.11).
func (t *Tortoise) recountVerifying(from wire.LayerID) {
	good := t.layers.get(from).goodUncounted
	for id := from + 1; id <= t.processed; id++ {
		l := t.layers.get(id)
		good = good.Add(t.goodWeight(l, 0, len(l.ballots)))
		l.goodUncounted = good
	}
	t.totalGood = good
}

// verifyByGood implements verifying.verify of spec 06 §9.11.
func (t *Tortoise) verifyByGood(l *layer) (ok, changed bool) {
	if !l.terminated {
		return false, false
	}
	margin := t.totalGood.Sub(l.goodUncounted)
	windowed := t.windowed(l.id)
	// Weight that did not vote counts as if it had voted against.
	if uncounted := windowed.Sub(margin); uncounted.Sign() > 0 {
		margin = margin.Sub(uncounted)
	}
	if margin.Crosses(t.global(windowed)) != 1 {
		return false, false
	}
	recent := within(t.params.Hdist, l.id, t.last)
	t.decisions = t.decisions[:0]
	for _, b := range l.blocks {
		decision := neutral
		switch {
		case b.height > l.refHeight:
		case recent:
			decision = b.hare
		case b.layer <= t.verified:
			decision = b.validity
		}
		t.decisions = append(t.decisions, decision)
	}
	return decide(l.blocks, t.decisions)
}

// decide implements the layer rule of spec 06 §9.11: an undecided block is invalid if a
// valid one is strictly lower; otherwise the layer is not verified and nothing changes.
func decide(blocks []*block, decisions []int8) (ok, changed bool) {
	var lowest uint64
	supported := false
	for i, b := range blocks {
		switch {
		case decisions[i] == neutral && supported && lowest < b.height:
			decisions[i] = against
		case decisions[i] == neutral:
			return false, false
		case decisions[i] == support && !supported:
			lowest = b.height
			supported = true
		}
	}
	for i, b := range blocks {
		changed = changed || b.validity != decisions[i]
		b.validity = decisions[i]
	}
	return true, changed
}
