package tortoise

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// threshold returns windowed(target) and global(target) of §9.7.
func (m *model) threshold(target wire.LayerID) (windowed, global fixed.Num) {
	last, l := m.last, m.params.LayersPerEpoch
	if window := wire.LayerID(m.params.WindowAt(target)); last-target > window {
		last = max(target+window, m.processed)
	}
	part := func(e wire.EpochID, n uint32) fixed.Num {
		var weight fixed.Num
		if m.epochs[e] != nil {
			weight = m.epochs[e].weight
		}
		return weight.Mul(fixed.FromUint64(uint64(n))).Div(fixed.FromUint64(uint64(l)))
	}
	a := target + 1
	if m.epochOf(a) == m.epochOf(last) {
		windowed = part(m.epochOf(a), uint32(last-a)+1)
	} else {
		windowed = part(m.epochOf(a), l-a.Ordinal(l))
		for e := m.epochOf(a) + 1; e < m.epochOf(last); e++ {
			if m.epochs[e] != nil {
				windowed = windowed.Add(m.epochs[e].weight)
			}
		}
		windowed = windowed.Add(part(m.epochOf(last), last.Ordinal(l)+1))
	}
	return windowed, windowed.Div(fixed.FromUint64(3)).Add(m.local)
}

func crosses(w, t fixed.Num) int8 {
	switch {
	case w.Sign() > 0 && w.Greater(t):
		return support
	case w.Sign() < 0 && w.Abs().Greater(t):
		return against
	}
	return neutral
}

// count implements §9.8.
func (m *model) count(b *modelBallot) bool {
	if b.layer-1 <= m.evicted {
		return true
	}
	e := m.epochs[m.epochOf(b.layer)]
	if e == nil || !e.hasBeacon {
		return false
	}
	b.delayed = b.ref.beacon != e.beacon
	m.countGood(b)
	if b.layer <= m.counted {
		m.countFull(b)
	}
	return true
}

func (m *model) countGood(b *modelBallot) {
	before := m.layer(b.layer - 1)
	if b.delayed || b.opinion() != before.opinion || before.refHeight > b.ref.height {
		return
	}
	m.totalGood = m.totalGood.Add(b.weight)
	for x := b.layer; x <= m.processed; x++ {
		m.layer(x).uncounted = m.layer(x).uncounted.Add(b.weight)
	}
}

func (m *model) countFull(b *modelBallot) {
	if at := b.layer + wire.LayerID(m.params.BadBeaconDelay); b.delayed && at > m.last {
		m.delayed[at] = append(m.delayed[at], b)
		return
	}
	if b.malicious {
		return
	}
	for v := b.votes; v != nil && v.layer > m.evicted; v = v.prev {
		if v.abstain {
			continue
		}
		l, empty := m.layer(v.layer), true
		for _, block := range l.blocks {
			if block.Height > b.ref.height {
				continue
			}
			if slices.Contains(v.support, block.Vote) {
				block.margin, empty = block.margin.Add(b.weight), false
			} else {
				block.margin = block.margin.Sub(b.weight)
			}
		}
		if empty {
			l.emptyMargin = l.emptyMargin.Add(b.weight)
		} else {
			l.emptyMargin = l.emptyMargin.Sub(b.weight)
		}
	}
}

// tally implements §9.11.
func (m *model) tally(id wire.LayerID) {
	m.updateLast(id)
	for len(m.retry) > 0 && m.count(m.retry[0]) {
		m.retry = m.retry[1:]
	}
	for p := m.processed + 1; p <= m.last; p++ {
		m.process(p)
	}
	m.verify()
	m.evict()
}

func (m *model) updateLast(id wire.LayerID) {
	if id <= m.last {
		return
	}
	before := m.epochOf(m.last)
	m.last = id
	if m.epochOf(id) != before {
		m.updateLocal()
	}
}

func (m *model) process(p wire.LayerID) {
	l := m.layer(p)
	if p.FirstInEpoch(m.params.LayersPerEpoch) {
		m.epoch(m.epochOf(p)).height = MedianHeight(m.index.Heights(m.epochOf(p)))
	}
	for _, b := range l.blocks {
		m.updateRefHeight(l, b)
	}
	if p-1 > m.evicted {
		l.uncounted = l.uncounted.Add(m.layer(p - 1).uncounted)
		l.prev = &m.layer(p - 1).opinion
	}
	m.processed = p
	if m.full {
		m.countDelayed(p)
		m.counted = p
	}
	for _, b := range l.ballots {
		if !m.count(b) {
			m.retry = append(m.retry, b)
		}
	}
	if m.renew(l) {
		m.changed(m.last)
	}
	if zdist := wire.LayerID(m.params.Zdist); p > zdist && p-zdist > m.evicted && !m.layer(p-zdist).terminated {
		m.onHareOutput(p-zdist, wire.BlockID{})
	}
	if hdist := wire.LayerID(m.params.Hdist); p > hdist && p-hdist > m.evicted {
		m.recompute(p-hdist, true)
	}
}

func (m *model) countDelayed(at wire.LayerID) {
	list := m.delayed[at]
	delete(m.delayed, at)
	for _, b := range list {
		m.countFull(b)
	}
}

func (m *model) changed(id wire.LayerID) {
	if m.pending == 0 || id < m.pending {
		m.pending = id
	}
}

// renew computes the local opinion of §9.3 and reports whether it changed.
func (m *model) renew(l *modelLayer) bool {
	before, recent := l.opinion, within(m.params.Hdist, l.id, m.last) && !l.pinned
	var supported []wire.Vote
	for _, b := range l.blocks {
		if l.terminated && (recent && b.hare == support || !recent && b.validity == support) {
			supported = append(supported, b.Vote)
		}
	}
	l.opinion = OpinionHash(l.prev, !l.terminated, supported)
	return l.opinion != before
}

func (m *model) recompute(x wire.LayerID, early bool) {
	var first wire.LayerID
	for y := x; y <= m.processed; y++ {
		changed := m.renew(m.layer(y))
		if changed && first == 0 {
			first = y
		}
		if early && !changed {
			break
		}
	}
	if first == 0 {
		return
	}
	m.changed(first)
	m.totalGood = m.layer(x).uncounted
	for y := x + 1; y <= m.processed; y++ {
		m.layer(y).uncounted = m.totalGood
	}
	for y := x + 1; y <= m.processed; y++ {
		for _, b := range m.layer(y).ballots {
			if y-1 > m.evicted {
				m.countGood(b)
			}
		}
	}
}

func (m *model) verify() {
	v := max(m.evicted, m.params.EffectiveGenesis)
	var reached, changed wire.LayerID
	lower := func(id wire.LayerID) {
		if id != 0 && (changed == 0 || id < changed) {
			changed = id
		}
	}
	if m.full {
		var c wire.LayerID
		reached, c = m.run(m.verifyFull)
		lower(c)
		good, c := m.run(m.verifyGood)
		if reached == m.processed-1 && reached == good {
			m.full = false
			lower(c)
		}
	} else {
		var c wire.LayerID
		reached, c = m.run(m.verifyGood)
		lower(c)
		if !within(m.params.Hdist, reached+1, m.last) {
			m.full = true
			for c := max(m.counted, m.evicted) + 1; c <= m.processed; c++ {
				for _, b := range m.layer(c).ballots {
					m.countFull(b)
				}
				m.countDelayed(c)
				m.counted = c
			}
			reached, c = m.run(m.verifyFull)
			lower(c)
		}
	}
	for t := m.evicted + 1; t < m.processed; t++ {
		if reached < t {
			if t < m.verified {
				lower(t)
			}
			break
		}
		if t > m.verified {
			lower(t)
		}
		v = t
	}
	if changed != 0 {
		m.changed(changed)
		m.recompute(changed, false)
	}
	m.verified = v
}

func (m *model) run(verify func(*modelLayer) (ok, changed bool)) (reached, first wire.LayerID) {
	reached = m.evicted
	for t := m.evicted + 1; t < m.processed; t++ {
		ok, changed := verify(m.layer(t))
		if !ok {
			break
		}
		if changed && first == 0 {
			first = t
		}
		reached = t
	}
	return reached, first
}

func (m *model) verifyGood(l *modelLayer) (ok, changed bool) {
	if !l.terminated {
		return false, false
	}
	margin := m.totalGood.Sub(l.uncounted)
	windowed, global := m.threshold(l.id)
	if u := windowed.Sub(margin); u.Sign() > 0 {
		margin = margin.Sub(u)
	}
	if crosses(margin, global) != support {
		return false, false
	}
	return l.decide(func(b *modelBlock) int8 {
		switch {
		case b.Height > l.refHeight:
			return neutral
		case within(m.params.Hdist, l.id, m.last):
			return b.hare
		case l.id > m.verified:
			return neutral
		}
		return b.validity
	})
}

func (m *model) verifyFull(l *modelLayer) (ok, changed bool) {
	_, global := m.threshold(l.id)
	empty := crosses(l.emptyMargin, global) == support
	if len(l.blocks) == 0 {
		return empty, false
	}
	return l.decide(func(b *modelBlock) int8 {
		if vote := crosses(b.margin, global); vote != neutral || !empty {
			return vote
		}
		return against
	})
}

func (l *modelLayer) decide(decision func(*modelBlock) int8) (ok, changed bool) {
	decisions := make([]int8, len(l.blocks))
	for i, b := range l.blocks {
		if decisions[i] = decision(b); decisions[i] != neutral {
			continue
		}
		for j := range i {
			if decisions[j] == support && l.blocks[j].Height < b.Height {
				decisions[i] = against
			}
		}
		if decisions[i] == neutral {
			return false, false
		}
	}
	for i, b := range l.blocks {
		changed = changed || b.validity != decisions[i]
		b.validity = decisions[i]
	}
	return true, changed
}
