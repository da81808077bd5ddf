package tortoise

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

func voteOrder(a, b wire.Vote) int {
	return cmp.Or(cmp.Compare(a.Height, b.Height), bytes.Compare(a.ID[:], b.ID[:]))
}

// decodeVotes implements §9.4.
func (m *model) decodeVotes(
	base *modelBallot, votes *wire.Votes, at wire.LayerID,
) (tail *modelVote, from wire.LayerID, rule Rule) {
	type change struct {
		vote    wire.Vote
		support bool
	}
	diff, from := map[wire.LayerID]map[wire.BlockID]change{}, base.layer
	for i, list := range [][]wire.Vote{votes.Against, votes.Support} {
		for _, v := range list {
			from = min(from, v.LayerID)
			if diff[v.LayerID] == nil {
				diff[v.LayerID] = map[wire.BlockID]change{}
			}
			if _, twice := diff[v.LayerID][v.ID]; twice {
				return nil, 0, RuleDuplicateVote
			}
			diff[v.LayerID][v.ID] = change{v, i == 1}
		}
	}
	for _, l := range votes.Abstain {
		from = min(from, l)
		if diff[l] != nil {
			return nil, 0, RuleAbstainConflict
		}
		diff[l] = map[wire.BlockID]change{}
	}
	var copied []modelVote
	tail = base.votes
	for ; tail != nil && tail.layer >= max(from, 1); tail = tail.prev {
		copied = append(copied, *tail)
	}
	for i := len(copied) - 1; i >= 0; i-- {
		vote := &copied[i]
		if changes, ok := diff[vote.layer]; ok && len(changes) == 0 {
			vote.abstain, vote.support = true, nil
		} else if ok {
			old := vote.support
			vote.support = nil
			for _, b := range old {
				switch c, mentioned := changes[b.ID]; {
				case !mentioned:
					vote.support = append(vote.support, b)
				case !c.support && c.vote != b && (vote.layer > m.evicted || m.recovering):
					// In lower layers, it depends on the rest of the chain.
					return nil, 0, RuleAgainstWrongHeight
				}
			}
			for _, c := range changes {
				if c.support {
					vote.support = append(vote.support, c.vote)
				}
			}
		}
		tail = vote.on(tail)
	}
	for x := base.layer; x < at; x++ {
		vote := modelVote{layer: x}
		changes, ok := diff[x]
		vote.abstain = ok && len(changes) == 0
		for _, c := range changes {
			if c.support {
				vote.support = append(vote.support, c.vote)
			}
		}
		tail = vote.on(tail)
	}
	return tail, from, ""
}

func (v modelVote) on(prev *modelVote) *modelVote {
	slices.SortFunc(v.support, voteOrder)
	v.prev = prev
	var before *wire.Hash32
	if prev != nil {
		before = &prev.hash
	}
	v.hash = OpinionHash(before, v.abstain, v.support)
	return &v
}

// onBallot implements §9.5.
func (m *model) onBallot(b *Ballot) Rule {
	decoded, from, rule := m.decode(b)
	if rule != "" {
		return rule
	}
	return m.store(decoded, from, false)
}

func (m *model) store(b *modelBallot, from wire.LayerID, malicious bool) Rule {
	if b.layer <= m.evicted {
		return ""
	}
	if m.ballots[b.id] != nil {
		return RuleBallotExists
	}
	b.malicious = b.malicious || malicious
	l := m.layer(b.layer)
	l.ballots = append(l.ballots, b)
	m.ballots[b.id] = b
	if known := l.opinions[b.opinion()]; known != nil {
		b.votes = known
	} else {
		for v := b.votes; v != nil && v.layer >= from && v.layer > m.evicted; v = v.prev {
			for _, s := range v.support {
				m.meet(s)
			}
		}
		l.opinions[b.opinion()] = b.votes
	}
	if b.layer <= m.processed && !m.count(b) {
		m.retry = append(m.retry, b)
	}
	return ""
}

func (m *model) decode(b *Ballot) (*modelBallot, wire.LayerID, Rule) {
	if b.Layer <= m.evicted {
		return nil, 0, RuleCannotDecode
	}
	if known := m.ballots[b.ID]; known != nil {
		if known.opinion() != b.Opinion {
			return nil, 0, RuleOpinionMismatch
		}
		return known, 0, ""
	}
	base := m.ballots[b.Votes.Base]
	if b.Votes.Base == (wire.BallotID{}) {
		base = &modelBallot{layer: m.params.EffectiveGenesis}
	}
	if base != nil && base.layer >= b.Layer {
		return nil, 0, RuleBaseNotEarlier
	}
	out := &modelBallot{id: b.ID, layer: b.Layer, malicious: b.Malicious || m.malicious[b.Smesher]}
	if b.EpochData != nil {
		atx, ok := m.index.ATX(m.epochOf(b.Layer), b.ATX)
		if !ok {
			return nil, 0, RuleATXMissing
		}
		d := gcd(atx.Weight, uint64(b.EpochData.Slots))
		out.ref = &reference{
			beacon: b.EpochData.Beacon, height: atx.Height, num: atx.Weight / d, den: uint64(b.EpochData.Slots) / d,
		}
	} else if ref := m.ballots[b.Ref]; ref != nil {
		out.ref = ref.ref
	} else {
		return nil, 0, RuleCannotDecode
	}
	if !out.malicious {
		per := fixed.FromUint64(out.ref.num).Div(fixed.FromUint64(out.ref.den))
		out.weight = per.Mul(fixed.FromUint64(uint64(b.Proofs)))
	}
	if base == nil && m.recovering {
		base = &modelBallot{layer: m.evicted}
	} else if base == nil {
		return nil, 0, RuleBaseMissing
	}
	if known := m.layer(b.Layer).opinions[b.Opinion]; known != nil {
		out.votes = known
		return out, 0, ""
	}
	votes, from, rule := m.decodeVotes(base, &b.Votes, b.Layer)
	switch {
	case rule != "":
		return nil, 0, rule
	case m.recovering:
		if own := m.layer(m.evicted + 1).prev; own != nil && votes.hash != b.Opinion && from <= m.evicted+1 &&
			b.Layer > m.evicted+1 && m.rebased(votes, *own).hash == b.Opinion {
			votes = m.rebased(votes, *own)
		}
		votes.hash = b.Opinion
	case from <= m.evicted:
		return nil, 0, RuleOutsideWindow
	case votes.hash != b.Opinion:
		return nil, 0, RuleOpinionMismatch
	}
	out.votes = votes
	return out, from, ""
}

// rebased returns the votes within the window, after a hash in the place of all earlier ones.
func (m *model) rebased(v *modelVote, before wire.Hash32) *modelVote {
	if v == nil || v.layer <= m.evicted {
		return &modelVote{hash: before}
	}
	return v.on(m.rebased(v.prev, before))
}

// meet adds a block that occurs only in a vote.
func (m *model) meet(v wire.Vote) {
	if m.find(v) != nil {
		return
	}
	b := &modelBlock{Vote: v}
	if !within(m.params.Hdist, v.LayerID, m.last) {
		b.hare, b.validity = against, against
	}
	m.register(b)
}

func (b *modelBallot) abstains(layer wire.LayerID) bool {
	for v := b.votes; v != nil; v = v.prev {
		if v.layer == layer {
			return v.abstain
		}
	}
	return true
}

// encode implements §9.9.
func (m *model) encode(current wire.LayerID) (*wire.Opinion, Rule) {
	if len(m.retry) > 0 {
		return nil, RuleUncounted
	}
	last := RuleNoBase
	for id := current - 1; id > m.evicted; id-- {
		candidates := m.layer(id).ballots
		if id == m.params.EffectiveGenesis {
			candidates = []*modelBallot{{layer: id}}
		}
		for _, base := range candidates {
			if base.malicious {
				continue
			}
			votes, rule := m.difference(base, current)
			if rule == "" {
				var tail *modelVote
				if tail, _, rule = m.decodeVotes(base, votes, current); rule == "" {
					return &wire.Opinion{Hash: tail.hash, Votes: *votes}, ""
				}
			}
			last = rule
		}
	}
	return nil, last
}

func (m *model) difference(base *modelBallot, current wire.LayerID) (*wire.Votes, Rule) {
	votes := &wire.Votes{Base: base.id}
	for v := base.votes; v != nil && v.layer > m.evicted; v = v.prev {
		l := m.layer(v.layer)
		switch {
		case v.abstain && l.terminated:
			return nil, RuleBaseAbstained
		case v.abstain:
			continue
		case !l.terminated:
			votes.Abstain = append(votes.Abstain, l.id)
			continue
		}
		for _, b := range l.blocks {
			local, ok := m.localVote(b, current)
			if !ok {
				return nil, RuleCoinMissing
			}
			switch voted := slices.Contains(v.support, b.Vote); {
			case local == support && !voted:
				votes.Support = append(votes.Support, b.Vote)
			case local == against && voted:
				votes.Against = append(votes.Against, b.Vote)
			}
		}
	}
	for x := base.layer; x < current; x++ {
		l := m.layer(x)
		if !l.terminated {
			votes.Abstain = append(votes.Abstain, x)
			continue
		}
		for _, b := range l.blocks {
			local, ok := m.localVote(b, current)
			if !ok {
				return nil, RuleCoinMissing
			}
			if local == support {
				votes.Support = append(votes.Support, b.Vote)
			}
		}
	}
	if len(votes.Support)+len(votes.Against) > m.params.MaxExceptions {
		return nil, RuleTooManyExceptions
	}
	for _, a := range votes.Against {
		for _, s := range votes.Support {
			if a.ID == s.ID {
				return nil, RuleDuplicateVote
			}
		}
	}
	return votes, ""
}

func (m *model) localVote(b *modelBlock, current wire.LayerID) (int8, bool) {
	switch {
	case !b.data:
		return against, true
	case within(m.params.Hdist, b.LayerID, current):
		return b.hare, true
	case b.LayerID <= m.verified && b.validity != neutral:
		return b.validity, true
	}
	if vote := crosses(b.margin, m.local); vote != neutral {
		return vote, true
	}
	coin := m.layer(current - 1).coin
	return coin, coin != neutral
}
