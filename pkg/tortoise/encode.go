package tortoise

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// localVote is the local vote on a terminated layer, for a ballot in one layer.
type localVote struct {
	known   bool
	missing bool
	// votes are in the order of the layer's blocks.
	votes []int8
}

// encoder computes the difference between the local votes and the votes of a base.
type encoder struct {
	t       *Tortoise
	current wire.LayerID
	local   []localVote
	votes   wire.Votes
	// mayAbstain is false if the base is so old that later ballots need this one in its place. A ballot that abstains
	// cannot be a base for long, and all ballots abstain while hare keeps failing.
	mayAbstain bool
	// closest is the base with the fewest exceptions among those with too many, and closestVotes has these.
	closest      *opinion
	closestVotes wire.Votes
}

// baseRenewals is how often within a window a ballot does without abstentions, if no other can be a base.
const baseRenewals = 4

// EncodeVotes returns the local opinion for a ballot in layer current, as a difference
// to the first suitable one of the preferred ballots, or else to the newest (spec 06 §9.9). The errors are a
// *RuleError.
func (t *Tortoise) EncodeVotes(current wire.LayerID, preferred ...wire.BallotID) (*wire.Opinion, error) {
	if t.waitsForBeacon(current) {
		return nil, violation(RuleUncounted, "%d ballots wait for a beacon", len(t.retry))
	}
	if current <= t.evicted+1 || current > LastVotable(t.evicted) {
		return nil, violation(RuleNoBase, "layer %d, evicted %d", current, t.evicted)
	}
	e := &encoder{t: t, current: current, local: make([]localVote, current-t.evicted-1)}
	if opinion := e.tryPreferred(preferred); opinion != nil {
		return opinion, nil
	}
	err := violation(RuleNoBase, "layer %d", current)
	for id := current - 1; id > t.evicted; id-- {
		opinion, failed := e.tryLayer(id)
		if opinion != nil {
			return opinion, nil
		}
		if failed != nil {
			err = failed
		}
	}
	if t.params.FollowsMajority && e.closest != nil {
		return e.approach()
	}
	return nil, err
}

// tryPreferred returns nil if none of the ballots is a suitable base.
func (e *encoder) tryPreferred(preferred []wire.BallotID) *wire.Opinion {
	for _, id := range preferred {
		// An old base makes a ballot large, and peers may have evicted it.
		b, ok := (&Trial{t: e.t}).ballot(&id)
		canBeBase := ok && !b.malicious && b.layer < e.current && within(e.t.params.Hdist, b.layer, e.current)
		if !canBeBase {
			continue
		}
		if opinion, err := e.encode(b.opinion, id); err == nil {
			return opinion
		}
	}
	return nil
}

// approach corrects as many layers of the closest base as a ballot can, the newest first. After a long partition, the
// local opinion may be too far from every ballot. The next ballots build on this one, and correct the rest.
func (e *encoder) approach() (*wire.Opinion, error) {
	e.votes = e.closestVotes
	all := slices.Concat(e.votes.Support, e.votes.Against)
	slices.SortFunc(all, func(a, b wire.Vote) int { return cmp.Compare(b.LayerID, a.LayerID) })
	newestOmitted := all[e.t.params.MaxExceptions].LayerID
	isOmitted := func(v wire.Vote) bool { return v.LayerID <= newestOmitted }
	e.votes.Support = slices.DeleteFunc(e.votes.Support, isOmitted)
	e.votes.Against = slices.DeleteFunc(e.votes.Against, isOmitted)
	return e.opinionOn(e.closest)
}

func countExceptions(votes *wire.Votes) int { return len(votes.Support) + len(votes.Against) }

// tryLayer returns neither opinion nor error if the layer has no candidate.
func (e *encoder) tryLayer(id wire.LayerID) (*wire.Opinion, error) {
	var err error
	if id == e.t.params.EffectiveGenesis {
		var opinion *wire.Opinion
		if opinion, err = e.encode(emptyOpinion(id), wire.BallotID{}); err == nil {
			return opinion, nil
		}
	}
	l := e.t.layers.get(id)
	if l == nil {
		return nil, err
	}
	failed := make(map[*opinion]error)
	for i := range l.ballots {
		b := l.ballot(i)
		if b.malicious {
			continue
		}
		if before, ok := failed[b.opinion]; ok {
			err = before
			continue
		}
		var opinion *wire.Opinion
		if opinion, err = e.encode(b.opinion, b.id); err == nil {
			return opinion, nil
		}
		failed[b.opinion] = err
	}
	return nil, err
}

// encode returns the opinion as a difference to one base, if possible.
func (e *encoder) encode(base *opinion, id wire.BallotID) (*wire.Opinion, error) {
	if err := e.differ(base, id); err != nil {
		return nil, err
	}
	if err := checkCorrectable(&e.votes); err != nil {
		return nil, err
	}
	count := countExceptions(&e.votes)
	if count <= e.t.params.MaxExceptions {
		return e.opinionOn(base)
	}
	if e.closest == nil || count < countExceptions(&e.closestVotes) {
		e.closest = base
		e.closestVotes = e.votes
	}
	return nil, violation(RuleTooManyExceptions, "%d", count)
}

// checkCorrectable fails if the base supports a block in a false layer, which no valid ballot can correct (spec 06 §7.5
// step 2).
func checkCorrectable(votes *wire.Votes) error {
	supported := make(map[wire.BlockID]bool, len(votes.Support))
	for _, v := range votes.Support {
		supported[v.ID] = true
	}
	for _, against := range votes.Against {
		if supported[against.ID] {
			return violation(RuleDuplicateVote, "for and against %s", against.ID)
		}
	}
	return nil
}

// opinionOn returns the opinion that the encoder's votes make of a base.
func (e *encoder) opinionOn(base *opinion) (*wire.Opinion, error) {
	d, err := e.t.decodeVotes(base, &e.votes, e.current, e.t.evicted+1)
	if err != nil {
		return nil, err
	}
	return &wire.Opinion{Hash: d.hash, Votes: e.votes}, nil
}

func (e *encoder) differ(base *opinion, id wire.BallotID) error {
	e.votes = wire.Votes{Base: id}
	params := &e.t.params
	maxAge := max(params.WindowAt(e.current)/baseRenewals, params.Hdist)
	e.mayAbstain = !params.FollowsMajority || within(maxAge, base.end, e.current)
	end := base.end
	for s := base.tail; s != nil && end-1 > e.t.evicted; s = s.prev {
		for at := end; at > s.first && at-1 > e.t.evicted; at-- {
			if err := e.compare(at-1, s.at(at-1)); err != nil {
				return err
			}
		}
		end = s.first
	}
	for at := base.end; at < e.current; at++ {
		if err := e.extend(at); err != nil {
			return err
		}
	}
	return nil
}

// compare adds the difference for a layer on which the base votes.
func (e *encoder) compare(at wire.LayerID, vote *layerVote) error {
	l := e.t.layers.get(at)
	// A layer that occurs only in votes does not exist.
	terminated := l != nil && l.terminated
	switch {
	case vote.abstain && terminated:
		return violation(RuleBaseAbstained, "layer %d", at)
	case vote.abstain:
		return nil
	case !terminated:
		e.votes.Abstain = append(e.votes.Abstain, at)
		return nil
	}
	local, err := e.localVotes(l)
	if err != nil {
		return err
	}
	supported := vote.support
	for i, b := range l.blocks {
		before := len(supported) > 0 && supported[0] == b
		if before {
			supported = supported[1:]
		}
		switch {
		case local[i] == support && !before:
			e.votes.Support = append(e.votes.Support, b.header())
		case local[i] != support && before:
			e.votes.Against = append(e.votes.Against, b.header())
		}
	}
	return nil
}

// extend adds the votes on a layer on which the base does not vote.
func (e *encoder) extend(at wire.LayerID) error {
	l := e.t.layers.get(at)
	if l == nil || !l.terminated {
		if e.mayAbstain {
			e.votes.Abstain = append(e.votes.Abstain, at)
		}
		return nil
	}
	local, err := e.localVotes(l)
	if err != nil {
		return err
	}
	for i, b := range l.blocks {
		if local[i] == support {
			e.votes.Support = append(e.votes.Support, b.header())
		}
	}
	return nil
}

// localVotes returns the local votes on a layer, which are computed only once.
func (e *encoder) localVotes(l *layer) ([]int8, error) {
	local := &e.local[l.id-e.t.evicted-1]
	if !local.known {
		local.known = true
		local.votes = make([]int8, len(l.blocks))
		for i, b := range l.blocks {
			vote, ok := e.localVote(b)
			local.votes[i] = vote
			local.missing = local.missing || !ok
		}
		if e.t.params.Strict.InLayer(l.id) {
			supportOnlyFirst(local.votes)
		}
	}
	if local.missing {
		return nil, violation(RuleCoinMissing, "layer %d", e.current-1)
	}
	return local.votes, nil
}

// localVote returns the local vote on a block; ok is false if it depends on an unknown coin.
func (e *encoder) localVote(b *block) (int8, bool) {
	t := e.t
	if !b.data {
		return against, true
	}
	if within(t.params.Hdist, b.layer, e.current) {
		return b.hare, true
	}
	if b.layer <= t.verified && b.validity != neutral {
		return b.validity, true
	}
	l := t.layers.get(b.layer)
	if t.keepsVerdict(l) {
		return cmp.Or(b.validity, against), true
	}
	if vote := t.lead(l, b.margin); vote != neutral {
		return vote, true
	}
	return t.tieBreak(b, e.current)
}
