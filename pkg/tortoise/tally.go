package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

// Tally counts all layers up to id, a layer that has started, decides on blocks and
// evicts old layers (spec 06 §9.11).
func (t *Tortoise) Tally(id wire.LayerID) Effects { return t.TallyAll(id, id) }

// TallyAll has the result of a Tally for each layer from first to last. In a long run of idle layers it does not verify
// the window again for each of them, which is nearly all the cost of such a layer.
func (t *Tortoise) TallyAll(first, last wire.LayerID) Effects {
	// After so many idle layers, hare's outputs have expired, and the votes have decided all that they can.
	settling := t.params.Hdist + t.params.Zdist + 1
	var idle uint32
	for id := first; id <= last; id++ {
		idle++
		if !t.isIdle(id) {
			idle = 0
		}
		t.countThrough(id)
		if idle <= settling {
			t.verifyLayers()
			t.evict()
		}
	}
	return t.effects()
}

// isIdle reports whether a layer adds neither votes nor expected weight, so that it moves no margin and no threshold.
func (t *Tortoise) isIdle(id wire.LayerID) bool {
	e := t.epochs[t.epochOf(id)]
	hasWeight := e != nil && !e.weight.IsZero()
	l := t.layers.get(id)
	hasBallots := l != nil && len(l.ballots) > 0
	return !hasWeight && !hasBallots && len(t.delayed[id]) == 0
}

func (t *Tortoise) countThrough(id wire.LayerID) {
	t.updateLast(id)
	t.drainRetries()
	t.withdrawContradicted()
	for t.processed < t.last {
		t.process(t.processed + 1)
	}
}

// drainRetries counts ballots whose beacon is now known, in order of arrival.
func (t *Tortoise) drainRetries() {
	for len(t.retry) > 0 && t.count(t.retry[0]) {
		t.retry = t.retry[1:]
	}
}

func (t *Tortoise) process(p wire.LayerID) {
	l := t.layers.at(p)
	if p.FirstInEpoch(t.params.LayersPerEpoch) {
		id := t.epochOf(p)
		t.epochAt(id).height = MedianHeight(t.index.Heights(id))
	}
	for _, b := range l.blocks {
		t.updateRefHeight(l, b)
	}
	if p-1 > t.evicted {
		l.goodUncounted = l.goodUncounted.Add(t.layers.get(p - 1).goodUncounted)
		l.linked = true
	}
	t.processed = p
	if t.mode == Full {
		t.countDelayed(p)
		t.counted = p
	}
	t.countLayer(l)
	if opinion := t.localOpinion(l); opinion != l.opinion {
		l.opinion = opinion
		t.markPending(t.last)
	}
	t.terminateHare(p)
	if hdist := wire.LayerID(t.params.Hdist); p > hdist && p-hdist > t.evicted {
		t.layers.get(p - hdist).shrink()
		t.recomputeOpinions(p-hdist, true)
	}
}

// countLayer counts all ballots of a layer.
func (t *Tortoise) countLayer(l *layer) {
	switch {
	case l.id-1 <= t.evicted:
	case !t.countVerifying(l, 0, len(l.ballots)):
		t.retry = append(t.retry, l.places()...)
	case l.id <= t.counted:
		t.countFull(l.places())
	}
}

// terminateHare marks the layer zdist before as terminated, without waiting for hare any longer
// (spec 06 §9.11).
func (t *Tortoise) terminateHare(p wire.LayerID) {
	zdist := wire.LayerID(t.params.Zdist)
	if p <= zdist || p-zdist <= t.evicted {
		return
	}
	if l := t.layers.get(p - zdist); !l.terminated {
		t.OnHareOutput(l.id, wire.BlockID{})
	}
}
