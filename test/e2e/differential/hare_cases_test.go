package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

func hareCases() []testCase { return table("hare/gossip", hareMessages, gossipHare) }

func compactCases() []testCase { return table("hare/compact", compactMessages, gossipHare) }

var hareMessages = []row[*hareMessage]{
	{"preround without proposals", func(*hareMessage) {}},
	{"preround with unknown proposals", func(m *hareMessage) { m.listing(3) }},
	{"preround that is not sorted", func(m *hareMessage) { slices.Reverse(m.listing(3).Value.Proposals) }},
	{"preround with one proposal twice", func(m *hareMessage) { m.Value.Proposals = make([]wire.ProposalID, 2) }},
	{"preround with the most proposals", func(m *hareMessage) { m.listing(wire.MaxHareProposals) }},
	{"preround with a reference", func(m *hareMessage) { m.Value.Reference = new(wire.Hash32) }},
	{"preround of iteration 1", func(m *hareMessage) { m.in(1, wire.Preround) }},
	{"preround with a wrong signature", func(m *hareMessage) { m.listing(1).sign().signature[0]++ }},
	{"propose without proposals", func(m *hareMessage) { m.in(0, wire.Propose) }},
	{"propose with the most proposals", func(m *hareMessage) { m.in(0, wire.Propose).listing(wire.MaxHareProposals) }},
	{"propose with a reference", func(m *hareMessage) { m.in(0, wire.Commit).Round = wire.Propose }},
	{"commit", func(m *hareMessage) { m.in(0, wire.Commit) }},
	{"commit without a reference", func(m *hareMessage) { m.Round = wire.Commit }},
	{"commit with proposals", func(m *hareMessage) { m.in(0, wire.Commit).listing(2) }},
	{"commit with a wrong signature", func(m *hareMessage) { m.in(0, wire.Commit).sign().signature[0]++ }},
	{"notify with the zero reference", func(m *hareMessage) { clear(m.in(0, wire.Notify).Value.Reference[:]) }},
	{"notify without a reference", func(m *hareMessage) { m.Round = wire.Notify }},
	{"hardlock", func(m *hareMessage) { m.in(0, wire.Hardlock) }},
	{"softlock with proposals", func(m *hareMessage) { m.in(0, wire.Softlock).listing(2) }},
	{"wait with a reference", func(m *hareMessage) { m.in(0, wire.Commit).Round = wire.Wait1 }},
	{"round 8", func(m *hareMessage) { m.Round = 8 }},
	{"iteration at the limit", func(m *hareMessage) { m.in(2, wire.Commit) }},
	{"iteration 37", func(m *hareMessage) { m.in(37, wire.Commit) }},
	{"largest iteration", func(m *hareMessage) { m.in(math.MaxUint8, wire.Notify) }},
	{"trailing byte", func(m *hareMessage) { m.mangle = extended }},
	{"last byte missing", func(m *hareMessage) { m.mangle = truncated }},
	{"layout of the other version", func(m *hareMessage) {
		m.Value.Hare4 = !m.Value.Hare4
		clear(m.seat().Eligibility.Proof[:]) // with some proofs, the shifted fields can be decoded
	}},
	{"two layers early", func(m *hareMessage) { m.Layer += 2 }},
	{"three layers late", func(m *hareMessage) { m.Layer -= 3 }},
	{"layer 0", func(m *hareMessage) { m.Layer = 0 }},
	{"largest layer", func(m *hareMessage) { m.Layer = math.MaxUint32 }},
	{"late with a wrong signature", func(m *hareMessage) { m.sign().Layer -= 3 }},
	{"no seats", func(m *hareMessage) { m.seat().Eligibility.Count = 0 }},
	{"one seat too many", func(m *hareMessage) { m.seat().Eligibility.Count++ }},
	{"most seats", func(m *hareMessage) { m.seat().Eligibility.Count = math.MaxUint16 }},
	{"wrong proof", func(m *hareMessage) { m.seat().Eligibility.Proof[40]++ }},
	{"proof of another round", func(m *hareMessage) { m.seat().in(0, wire.Commit) }},
	{"sender without an ATX", func(m *hareMessage) { m.by(m.c.smesher()).seat().Eligibility.Count = 1 }},
	{"sender outside the active set", func(m *hareMessage) { m.by(m.c.member(live)).seat().Eligibility.Count = 1 }},
	{"second preround", func(m *hareMessage) { m.repeated().listing(1) }},
	{"second commit", func(m *hareMessage) { m.in(0, wire.Commit).repeated() }},
	{"third commit", func(m *hareMessage) { m.in(0, wire.Commit).repeated().repeated() }},
	{"second commit without seats", func(m *hareMessage) {
		m.in(0, wire.Commit).repeated().seat().Eligibility.Count = 0
	}},
	{"second message of an iteration that is never reached", func(m *hareMessage) { m.in(9, wire.Commit).repeated() }},
	{"notify and the next preround", func(m *hareMessage) { m.in(0, wire.Notify).repeated().in(1, wire.Preround) }},
	{"after 300 messages without seats", func(m *hareMessage) {
		m.c.inSession(m.seat().Layer)
		for range 300 {
			junk := m.again().in(0, wire.Commit)
			junk.due(1)
			m.c.send(m.c.hareTopic(), junk.bytes())
		}
	}},
}

// known returns a proposal that the nodes have.
func (m *hareMessage) known() *ballot { return m.c.newcomer(m.Layer).announce() }

var compactMessages = []row[*hareMessage]{
	{"known proposal", func(m *hareMessage) {
		b := m.known()
		m.Value.Proposals = []wire.ProposalID{b.ID()}
		m.sign().Value.CompactProposals[0], m.served = b.compactID(), nil
	}},
	{"id of another proposal", func(m *hareMessage) {
		m.listing(1).sign().Value.CompactProposals[0] = m.known().compactID()
	}},
	{"id of another proposal, and a longer list", func(m *hareMessage) {
		m.listing(2).sign().Value.CompactProposals = []wire.CompactProposalID{m.known().compactID()}
	}},
	{"unknown id, and a longer list", func(m *hareMessage) {
		m.listing(2).sign().Value.CompactProposals = []wire.CompactProposalID{{1}}
	}},
	{"list that is not served", func(m *hareMessage) { m.listing(2).sign().served = nil }},
	{"list that is served in reverse", func(m *hareMessage) { slices.Reverse(m.listing(3).sign().served) }},
	{"list that was not signed", func(m *hareMessage) { m.listing(2).sign().served[0][9]++ }},
	{"longest list", func(m *hareMessage) { m.listing(wire.MaxCompactResponse) }},
	{"list that is too long", func(m *hareMessage) { m.listing(wire.MaxCompactResponse + 1) }},
	{"further list in the message", func(m *hareMessage) { m.listing(1).sign().listing(2) }},
	{"commit with compact ids", func(m *hareMessage) {
		m.in(0, wire.Commit).Value.CompactProposals = []wire.CompactProposalID{{1}}
	}},
	{"after 40 other lists to fetch", func(m *hareMessage) {
		others := many(40, func(int) []byte { return m.again().by(m.c.smesher()).listing(1).bytes() })
		m.c.inSession(m.listing(1).sign().Layer)
		for _, raw := range others {
			m.c.send(m.c.hareTopic(), raw)
		}
	}},
}
