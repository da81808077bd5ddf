package differential_test

import (
	"math"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// certifyMessage is a vote for a certificate in the making.
type certifyMessage struct {
	wire.CertifyMessage
	steps
	c *trial
	s *smesher
}

// certify returns a message of an identity, or of some voter if that is nil.
func (c *trial) certify(s *smesher, l wire.LayerID, id wire.BlockID) *certifyMessage {
	m := &certifyMessage{c: c, s: s}
	m.LayerID, m.BlockID = l, id
	return m
}

func (c *trial) missingBlock() wire.BlockID { return wire.BlockID(c.random().Truncate()) }

func (m *certifyMessage) seat() *certifyMessage {
	if m.due(1) {
		if m.s == nil {
			m.s = m.c.voter(m.LayerID, block.Round, false)
		}
		seats := m.s.seats(m.LayerID, block.Round)
		m.SmesherID, m.EligibilityCnt, m.Proof = m.s.id, seats.Count, seats.Proof
	}
	return m
}

func (m *certifyMessage) sign() *certifyMessage {
	if m.seat().due(2) {
		m.Signature = m.s.sign(signing.Hare, m.SignedBytes())
	}
	return m
}

func (m *certifyMessage) bytes() []byte { return m.encode(&m.sign().CertifyMessage) }

// afterOthers first sends messages of the same identity for n other blocks.
func (m *certifyMessage) afterOthers(n int) {
	for range n {
		m.c.announce(peer.TopicCertify, m.c.certify(m.seat().s, m.LayerID, m.c.missingBlock()).bytes())
	}
}

func certifyCases() []testCase {
	return table("certify/gossip", certifyMessages, func(c *trial, change func(*certifyMessage)) {
		l := c.next()
		m := c.certify(nil, l, c.missingBlock())
		change(m)
		c.inSession(l)
		c.gossip(peer.TopicCertify, m.bytes())
	})
}

var certifyMessages = []row[*certifyMessage]{
	{"unknown block", func(*certifyMessage) {}},
	{"empty layer", func(m *certifyMessage) { m.BlockID = wire.BlockID{} }},
	{"block of another layer", func(m *certifyMessage) { m.BlockID = m.c.oldBlock(0).ID }},
	{"trailing byte", func(m *certifyMessage) { m.mangle = extended }},
	{"wrong signature", func(m *certifyMessage) { m.sign().Signature[0]++ }},
	{"two layers early", func(m *certifyMessage) { m.LayerID += 2 }},
	{"three layers early", func(m *certifyMessage) { m.LayerID += 3 }},
	{"three layers late", func(m *certifyMessage) { m.LayerID -= 3 }},
	{"four layers late", func(m *certifyMessage) { m.LayerID -= 4 }},
	{"late with a wrong signature", func(m *certifyMessage) { m.sign().LayerID -= 4 }},
	{"layer 0", func(m *certifyMessage) { m.LayerID = 0 }},
	{"largest layer", func(m *certifyMessage) { m.LayerID = math.MaxUint32 }},
	{"denies its seats", func(m *certifyMessage) { m.seat().EligibilityCnt = 0 }},
	{"truly has no seats", func(m *certifyMessage) {
		for m.s == nil || m.s.seats(m.LayerID, block.Round).Count > 0 {
			m.s = m.c.voter(m.LayerID, 0, false)
		}
	}},
	{"one seat too many", func(m *certifyMessage) { m.seat().EligibilityCnt++ }},
	{"most seats", func(m *certifyMessage) { m.seat().EligibilityCnt = math.MaxUint16 }},
	{"wrong proof", func(m *certifyMessage) { m.seat().Proof[40]++ }},
	{"proof of another layer", func(m *certifyMessage) { m.seat().LayerID++ }},
	{"sender outside the active set", func(m *certifyMessage) { m.s = m.c.member(live) }},
	{"second message for a block", func(m *certifyMessage) {
		m.c.announce(peer.TopicCertify, m.c.certify(m.seat().s, m.LayerID, m.BlockID).bytes())
		seats := eligibility.Message(beaconOf(live), block.Round, m.LayerID)
		m.Proof = vrf.NewDrawer([32]byte(m.s.key)).Prove(seats, 0) // another proof of the same value
	}},
	{"second block of an identity", func(m *certifyMessage) { m.afterOthers(1) }},
	{"twentieth block of an identity", func(m *certifyMessage) { m.afterOthers(19) }},
}
