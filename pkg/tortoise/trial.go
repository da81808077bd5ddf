package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

// Trial decodes ballots as if those that were added to it were stored, and does not change its
// Tortoise. So a chain of ballots can be validated, written in one transaction, and counted after
// that. It must not be used concurrently with the Tortoise.
type Trial struct {
	t        *Tortoise
	ballots  map[wire.BallotID]ballot
	opinions map[opinionKey]*opinion
}

type opinionKey struct {
	layer wire.LayerID
	hash  wire.Hash32
}

// Trial returns a trial without ballots of its own.
func (t *Tortoise) Trial() *Trial {
	return &Trial{t: t, ballots: make(map[wire.BallotID]ballot), opinions: make(map[opinionKey]*opinion)}
}

// Add adds a ballot that this trial decoded. To be stored, it must be decoded again by the Tortoise.
func (r *Trial) Add(d *Decoded) {
	if d.votes != nil {
		d.ballot.opinion = &opinion{chain: d.votes.privateChain(), hash: d.votes.hash, hasHash: true}
		r.opinions[opinionKey{d.ballot.layer, d.votes.hash}] = d.ballot.opinion
	}
	r.ballots[d.ballot.id] = d.ballot
}

// ballot returns a stored or added ballot.
func (r *Trial) ballot(id *wire.BallotID) (ballot, bool) {
	if l, at := r.t.find(id); l != nil {
		return l.ballot(at), true
	}
	b, ok := r.ballots[*id]
	return b, ok
}

// opinion returns the opinion that a stored or added ballot of a layer has, or nil.
func (r *Trial) opinion(layer wire.LayerID, hash wire.Hash32) *opinion {
	if l := r.t.layers.get(layer); l != nil {
		if o := l.knownOpinion(hash); o != nil {
			return o
		}
	}
	return r.opinions[opinionKey{layer, hash}]
}

// privateChain is like build, but writes to no slots that stored ballots share.
func (d *decoded) privateChain() chain {
	b := builder{base: emptyOpinion(0), tail: d.base.tail, next: d.start}
	for b.tail != nil && b.tail.first >= d.start {
		b.tail = b.tail.prev
	}
	b.open(d.before, d.hasBefore, d.votes)
	return b.finish(d.votes, d.marks)
}
