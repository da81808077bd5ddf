package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

// Store adds a decoded ballot and counts it if its layer is already counted (spec 06
// §9.5). malicious means that the ballot itself proves equivocation. It fails with
// RuleBallotExists if the ballot is already stored, but not if the layer was evicted
// since Decode.
func (t *Tortoise) Store(d *Decoded, malicious bool) error {
	b := &d.ballot
	if b.layer <= t.evicted {
		return nil
	}
	if t.Knows(b.id) {
		return violation(RuleBallotExists, "%s", b.id)
	}
	if malicious {
		b.malicious = true
	}
	t.recordDeclaration(b)
	l := t.layers.at(b.layer)
	t.adoptOpinion(l, d)
	p := l.add(b)
	t.places.add(&b.id, p)
	if b.layer <= t.processed && !t.count(p) {
		t.retry = append(t.retry, p)
	}
	return nil
}

// OnBallot calls Decode and Store.
func (t *Tortoise) OnBallot(b *Ballot) error {
	var d Decoded
	if err := (&Trial{t: t}).decode(b, &d); err != nil {
		return err
	}
	return t.Store(&d, false)
}

// adoptOpinion sets the ballot's opinion, which is shared with other ballots of the layer.
func (t *Tortoise) adoptOpinion(l *layer, d *Decoded) {
	if d.votes == nil {
		return
	}
	if known := l.knownOpinion(d.votes.hash); known != nil {
		d.ballot.opinion = known
		return
	}
	d.ballot.opinion = t.newOpinion(&d.ballot, d.votes)
	l.addOpinion(d.ballot.opinion)
}

func (t *Tortoise) newOpinion(owner *ballot, d *decoded) *opinion {
	o := &opinion{
		hash: d.hash, hasHash: true, trusted: t.recovering,
		abstainLow: d.base.abstainLow, abstainHigh: d.base.abstainHigh,
	}
	for i := len(d.votes) - 1; i >= 0; i-- {
		layer := d.start + wire.LayerID(i)
		vote := d.votes[i]
		if layer >= d.from && layer > t.evicted {
			t.adoptBlocks(owner, vote)
		}
		if vote.abstain {
			o.abstain(layer)
		}
	}
	o.chain = build(d.base, d.start, d.votes, d.before, d.hasBefore, d.marks)
	t.retain(o.tail)
	return o
}

func (o *opinion) abstain(layer wire.LayerID) {
	if o.abstainLow > o.abstainHigh {
		o.abstainLow = layer
		o.abstainHigh = layer
	}
	o.abstainLow = min(o.abstainLow, layer)
	o.abstainHigh = max(o.abstainHigh, layer)
}

// adoptBlocks replaces the blocks of a new vote by registered ones, and registers
// unknown ones. In a counted layer, the ballot is first counted against its new block,
// like all earlier ballots, and then for it, as the protocol requires.
func (t *Tortoise) adoptBlocks(owner *ballot, vote *layerVote) {
	for i, b := range vote.support {
		if b.registered {
			continue
		}
		l := t.layers.at(b.layer)
		if known := l.block(b.id, b.height); known != nil {
			vote.support[i] = known
			continue
		}
		if !within(t.params.Hdist, b.layer, t.last) {
			b.hare = against
			b.validity = against
		}
		t.register(l, b)
		countsAgainst := owner.layer <= t.counted && !vote.abstain && b.height <= owner.height
		if countsAgainst {
			b.margin = b.margin.Sub(owner.weight())
		}
	}
}

// retain adds segments to the list for eviction.
func (t *Tortoise) retain(s *segment) {
	for ; s != nil && !s.retained; s = s.prev {
		s.retained = true
		run := aligned(s.first)
		t.retained[run] = append(t.retained[run], s)
	}
}
