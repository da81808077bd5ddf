package hare_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// model implements spec 05 §5 in a simple way: all entries are in one map, and every
// tally reads all of them.
type model struct {
	at             wire.IterRound
	threshold      uint16
	initial        []wire.ProposalID
	coin           *wire.VrfSignature
	coinDone       bool
	result, locked *wire.Hash32
	hardLocked     bool
	valid          map[wire.Hash32][]wire.ProposalID
	msgs           map[modelKey]*modelEntry
	ambiguous      bool
}

type modelKey struct {
	wire.IterRound
	sender wire.NodeID
}

type modelEntry struct {
	hare.Input
	received wire.IterRound
	other    *wire.IterRound
}

func (m *model) receive(in hare.Input) (gossip, proof bool) {
	body := &in.Message.Body
	key := modelKey{body.IterRound, in.Message.Sender}
	old := m.msgs[key]
	switch {
	case old == nil:
		m.msgs[key] = &modelEntry{Input: in, received: m.at}
	case old.Hash == in.Hash || old.Malicious:
		return false, false
	case in.Grade > old.Grade:
		in.Malicious = true
		m.msgs[key] = &modelEntry{Input: in, received: m.at, other: &old.received}
	default:
		old.Malicious, old.other = true, new(m.at)
	}
	if body.Round == wire.Preround && (m.coin == nil || vrf.Compare(body.Eligibility.Proof, *m.coin) < 0) {
		m.coin = &body.Eligibility.Proof
	}
	return true, old != nil
}

// count implements §5.4 for ids or references.
func count[T comparable](m *model, target wire.IterRound, grade uint8, items func(*wire.HareValue) []T) []T {
	var candidates []*modelEntry
	low := uint8(5)
	for key, e := range m.msgs {
		if key.IterRound == target && hare.Grade(e.received, target) >= grade {
			candidates = append(candidates, e)
			if !e.Malicious {
				low = min(low, e.Grade)
			}
		}
	}
	total, ok := map[T]uint16{}, map[T]uint16{}
	for _, e := range candidates {
		if e.Grade < low {
			continue
		}
		for _, item := range items(&e.Message.Body.Value) {
			n := e.Message.Body.Eligibility.Count
			total[item] += n
			if !e.Malicious {
				ok[item] += n
			}
		}
	}
	var out []T
	for item, n := range total {
		if n >= m.threshold && ok[item] > 0 {
			out = append(out, item)
		}
	}
	return out
}

func (m *model) ids(grade uint8) []wire.ProposalID {
	out := count(m, wire.IterRound{}, grade, func(v *wire.HareValue) []wire.ProposalID { return v.Proposals })
	slices.SortFunc(out, wire.Compare20[wire.ProposalID])
	return out
}

func (m *model) refs(target wire.IterRound, grade uint8) []wire.Hash32 {
	return count(m, target, grade, func(v *wire.HareValue) []wire.Hash32 {
		if v.Reference == nil {
			return nil
		}
		return []wire.Hash32{*v.Reference}
	})
}

func (m *model) pick(iter uint8, round wire.HareRound, grade uint8) (ref *wire.Hash32, list []wire.ProposalID) {
	for _, r := range m.refs(wire.IterRound{Iter: iter, Round: round}, grade) {
		if l, ok := m.valid[r]; ok {
			// The spec allows any of several.
			m.ambiguous = m.ambiguous || ref != nil
			ref, list = &r, l
		}
	}
	return ref, list
}

type modelCast struct {
	list  []wire.ProposalID
	proof wire.VrfSignature
	grade int
}

func (m *model) casts(iter uint8) (out []modelCast) {
	target := wire.IterRound{Iter: iter, Round: wire.Propose}
	for key, e := range m.msgs {
		if key.IterRound != target || e.Malicious && e.other == nil {
			continue
		}
		d, far := hare.Delay(e.received, target), func(n uint32) bool {
			return e.other == nil || hare.Delay(*e.other, target) > n
		}
		c := modelCast{list: e.Message.Body.Value.Proposals, proof: e.Message.Body.Eligibility.Proof}
		if e.Grade == 5 && d <= 1 && far(3) {
			c.grade = 2
		} else if e.Grade >= 4 && d <= 2 && far(2) {
			c.grade = 1
		}
		if c.grade > 0 {
			out = append(out, c)
		}
	}
	slices.SortFunc(out, func(a, b modelCast) int { return vrf.Compare(a.proof, b.proof) })
	return out
}

func subset(a, b []wire.ProposalID) bool {
	return !slices.ContainsFunc(a, func(id wire.ProposalID) bool { return !slices.Contains(b, id) })
}

func (m *model) commit(iter uint8) *wire.Hash32 {
	props, s2 := m.casts(iter), m.ids(2)
	for _, p := range props {
		if subset(p.list, s2) {
			m.valid[hare.ListReference(p.list)] = p.list
		}
	}
	if m.hardLocked {
		return m.locked
	}
	s3, s5 := m.ids(3), m.ids(5)
	before := m.refs(wire.IterRound{Iter: iter - 1, Round: wire.Commit}, 1)
	for _, p := range props {
		ref := hare.ListReference(p.list)
		_, valid := m.valid[ref]
		if valid && p.grade == 2 && subset(p.list, s3) && (subset(s5, p.list) || slices.Contains(before, ref)) &&
			(m.locked == nil || *m.locked == ref) {
			return &ref
		}
	}
	return nil
}

func (m *model) execute() hare.Output {
	out := hare.Output{At: m.at}
	iter := m.at.Iter
	switch m.at.Round {
	case wire.Preround:
		out.Value = &wire.HareValue{Proposals: m.initial}
	case wire.Hardlock:
		out.Terminated = m.result != nil
		if ref, list := m.pick(iter-1, wire.Notify, 5); ref != nil && m.result == nil {
			m.result, out.Result = ref, append([]wire.ProposalID{}, list...)
		}
		m.locked, _ = m.pick(iter-1, wire.Commit, 4)
		m.hardLocked = m.locked != nil
	case wire.Softlock:
		if iter > 0 && !m.hardLocked {
			m.locked, _ = m.pick(iter-1, wire.Commit, 3)
		}
	case wire.Propose:
		list := m.ids(4)
		if iter > 0 {
			if ref, locked := m.pick(iter-1, wire.Commit, 2); ref != nil {
				list = locked
			}
		}
		out.Value = &wire.HareValue{Proposals: list}
	case wire.Commit:
		if ref := m.commit(iter); ref != nil {
			out.Value = &wire.HareValue{Reference: ref}
		}
	case wire.Notify:
		ref := m.result
		if ref == nil {
			ref, _ = m.pick(iter, wire.Commit, 5)
		}
		if ref != nil {
			out.Value = &wire.HareValue{Reference: ref}
		}
	}
	if m.at.Round >= wire.Softlock && m.coin != nil && !m.coinDone {
		m.coinDone, out.Coin = true, new(vrf.LSB(*m.coin) == 1)
	}
	switch {
	case m.at == wire.IterRound{}:
		m.at.Round = wire.Softlock
	case m.at.Round == wire.Notify:
		m.at = wire.IterRound{Iter: iter + 1, Round: wire.Hardlock}
	default:
		m.at.Round++
	}
	return out
}

// session simulates a few senders that agree, equivocate, repeat messages and are late.
type session struct {
	t    *rapid.T
	m    *model
	p    *hare.Protocol
	sent map[wire.IterRound]*wire.HareValue // by honest senders
}

func (s *session) one(n int, name string) bool { return rapid.IntRange(0, n-1).Draw(s.t, name) == 0 }

func (s *session) list() (out []wire.ProposalID) {
	for i := range 3 {
		if s.one(2, "listed") {
			out = append(out, wire.ProposalID{byte(i + 1)})
		}
	}
	if s.one(8, "repeated") {
		out = append(out, out...)
	}
	return out
}

func (s *session) value(at wire.IterRound) wire.HareValue {
	if v := s.sent[at]; v != nil && !s.one(5, "lies") {
		return *v
	}
	if at.Round == wire.Preround || at.Round == wire.Propose {
		return wire.HareValue{Proposals: s.list()}
	}
	return wire.HareValue{Reference: new(hare.ListReference(s.list()))}
}

func (s *session) send(at wire.IterRound) {
	sender := byte(rapid.IntRange(1, 6).Draw(s.t, "sender"))
	m := &wire.HareMessage{Sender: wire.NodeID{sender}}
	m.Body.IterRound, m.Body.Value = at, s.value(at)
	m.Body.Eligibility.Count = uint16(sender%3 + 1)
	proof := wire.Sum([]byte{sender, at.Iter, byte(at.Round)})
	copy(m.Body.Eligibility.Proof[48:], proof[:])
	m.Body.Eligibility.Proof[0] = proof[0]
	in := hare.Input{Message: m, Hash: m.Body.Hash(), Grade: 5, Malicious: s.one(15, "known malicious")}
	if s.one(4, "graded") {
		in.Grade = uint8(rapid.IntRange(1, 5).Draw(s.t, "grade"))
	}
	gossip, proved := s.m.receive(in)
	got, evidence := s.p.Receive(in)
	require.Equal(s.t, gossip, got)
	require.Equal(s.t, proved, evidence != nil)
}

// round executes one round, and reports whether the spec allows several results.
func (s *session) round() (open bool) {
	want, got := s.m.execute(), s.p.Execute()
	if s.m.ambiguous {
		return true
	}
	require.Equal(s.t, want.Value == nil, got.Value == nil, "%v", want.At)
	if want.Value != nil {
		require.Equal(s.t, want.Value.Reference, got.Value.Reference)
		require.Equal(s.t, append([]wire.ProposalID{}, want.Value.Proposals...),
			append([]wire.ProposalID{}, got.Value.Proposals...))
		s.sent[want.At] = want.Value
	}
	want.Value, got.Value = nil, nil
	require.Equal(s.t, want, got)
	require.Equal(s.t, s.m.at, s.p.At())
	return false
}

// TestProtocol_MatchesModel compares every result in random sessions.
func TestProtocol_MatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		committee := uint16(rapid.IntRange(1, 14).Draw(t, "committee"))
		s := &session{
			t: t, sent: map[wire.IterRound]*wire.HareValue{}, p: hare.NewProtocol(committee, 255),
			m: &model{
				threshold: committee/2 + 1,
				valid:     map[wire.Hash32][]wire.ProposalID{}, msgs: map[modelKey]*modelEntry{},
			},
		}
		s.m.initial = s.list()
		slices.SortFunc(s.m.initial, wire.Compare20[wire.ProposalID])
		s.p.SetInitial(s.m.initial)
		var spoken []wire.IterRound
		for range rapid.IntRange(1, 40).Draw(t, "rounds") {
			at := s.m.at
			if s.round() {
				return
			}
			switch at.Round {
			case wire.Preround, wire.Propose, wire.Commit, wire.Notify:
				spoken = append(spoken, at)
				for range rapid.IntRange(0, 9).Draw(t, "messages") {
					s.send(at)
				}
			}
			for range rapid.IntRange(0, 2).Draw(t, "late messages") {
				s.send(spoken[rapid.IntRange(0, len(spoken)-1).Draw(t, "of round")])
			}
		}
	})
}
