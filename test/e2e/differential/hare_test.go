package differential_test

import (
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// voter returns a small member of the committee that has seats in a round. Other cases may use it after this one,
// unless it is kept for an offence.
func (c *trial) voter(l wire.LayerID, round uint32, keep bool) *smesher {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.voters, func(s *smesher) bool { return s.seats(l, round).Count > 0 })
	require.GreaterOrEqual(c.t, i, 0, "no voter with a seat is left")
	s := c.voters[i]
	c.voters = slices.Delete(c.voters, i, i+1)
	c.t.Cleanup(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if !keep {
			c.voters = append(c.voters, s)
		}
	})
	return s
}

// inSession waits until the nodes have begun hare for a layer, and have proposals for it.
func (c *trial) inSession(l wire.LayerID) { c.reach(l, layerTime/3) }

// hareMessage is a message of either version in the making. By default it is a preround message without proposals.
type hareMessage struct {
	wire.HareBody
	steps
	c         *trial
	s         *smesher
	signature wire.EdSignature
	// offends keeps the sender from other cases.
	offends bool
	// served is the list for a node that does not know the compact ids of hare 4.
	served []wire.ProposalID
}

func (c *trial) hare(l wire.LayerID) *hareMessage {
	return &hareMessage{HareBody: wire.HareBody{Layer: l, Value: wire.HareValue{Hare4: c.drafts}}, c: c}
}

// in moves it to a round, and gives it a reference if that round needs one.
func (m *hareMessage) in(iteration uint8, r wire.HareRound) *hareMessage {
	m.Iter, m.Round, m.Value.Reference = iteration, r, nil
	if r == wire.Commit || r == wire.Notify {
		m.Value.Reference = new(m.c.random())
	}
	return m
}

// listing gives it n sorted proposals that do not exist.
func (m *hareMessage) listing(n int) *hareMessage {
	m.Value.Proposals = many(n, func(int) wire.ProposalID { return wire.ProposalID(m.c.random().Truncate()) })
	slices.SortFunc(m.Value.Proposals, wire.Compare20[wire.ProposalID])
	return m
}

func (m *hareMessage) by(s *smesher) *hareMessage {
	m.s = s
	return m
}

// again returns another message of the sender for the round.
func (m *hareMessage) again() *hareMessage {
	return m.c.hare(m.Layer).in(m.Iter, m.Round).by(m.seat().s)
}

func (m *hareMessage) seat() *hareMessage {
	if m.due(1) {
		if m.s == nil {
			m.s = m.c.voter(m.Layer, m.Absolute(), m.offends)
		}
		m.Eligibility = m.s.seats(m.Layer, m.Absolute())
	}
	return m
}

// sign also replaces the list of a preround message of hare 4 with compact ids, which no node knows.
func (m *hareMessage) sign() *hareMessage {
	if !m.seat().due(2) {
		return m
	}
	m.signature = m.s.sign(signing.Hare, codec.MustEncode(new(m.Metadata())))
	if m.Value.Hare4 && m.Round == wire.Preround {
		m.served, m.Value.Proposals = m.Value.Proposals, nil
		m.Value.CompactProposals = many(len(m.served), func(i int) wire.CompactProposalID {
			return wire.CompactProposalID(m.served[i][:])
		})
	}
	return m
}

func (m *hareMessage) bytes() []byte {
	if m.sign().served != nil {
		list := codec.AppendCompact(nil, uint64(len(m.served)))
		for _, id := range m.served {
			list = append(list, id[:]...)
		}
		m.c.store.put(m.Hash(), append(codec.AppendCompact(nil, uint64(len(list))), list...))
	}
	return m.encode(&wire.HareMessage{Body: m.HareBody, Sender: m.s.id, Signature: m.signature})
}

func (m *hareMessage) announce() *hareMessage {
	raw := m.bytes()
	m.c.inSession(m.Layer)
	m.c.flush()
	m.c.announce(m.c.hareTopic(), raw)
	return m
}

// repeated sends the message, and turns it into the sender's next one for the round.
func (m *hareMessage) repeated() *hareMessage {
	m.offends = true
	*m = *m.announce().again()
	m.offends = true
	return m
}

func gossipHare(c *trial, change func(*hareMessage)) {
	l := c.next()
	m := c.hare(l)
	change(m)
	raw := m.bytes()
	c.inSession(l)
	c.gossip(c.hareTopic(), raw)
	if m.offends {
		c.malicious(m.s)
	}
}
