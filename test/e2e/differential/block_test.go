package differential_test

import (
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// certified is a block and its certificate in the making.
type certified struct {
	wire.Block
	steps
	c *trial
	// layer is the one for which the certificate is served.
	layer    wire.LayerID
	id       wire.BlockID
	messages []*certifyMessage
	// then continues the case when the nodes have the block, unless it is nil.
	then func()
}

func (c *trial) block(l wire.LayerID, rewarded ...*smesher) *certified {
	b := &certified{c: c, layer: l}
	b.LayerIndex = l
	for _, s := range rewarded {
		b.reward(s.atx[epochOf(l)], 1, 1)
	}
	return b
}

func (b *certified) reward(id wire.ATXID, numerator, denominator uint64) {
	b.Rewards = append(b.Rewards, wire.AnyReward{AtxID: id, Weight: wire.RatNum{Num: numerator, Denom: denominator}})
}

// vote completes and serves the block.
func (b *certified) vote() wire.Vote {
	if b.due(1) {
		b.id = b.ID()
		b.c.store.put(wire.Pad32(b.id), b.encode(&b.Block))
	}
	return wire.Vote{ID: b.id, LayerID: b.LayerIndex, Height: b.TickHeight}
}

func (b *certified) by(s *smesher) *certifyMessage {
	m := b.c.certify(s, b.layer, b.vote().ID)
	b.messages = append(b.messages, m)
	return m
}

func (b *certified) byMajority() *certifyMessage { return b.by(b.c.honest[0]) }

// offer serves the certificate, and notes the verdict.
func (b *certified) offer() {
	c, certificate := b.c, wire.Certificate{BlockID: b.vote().ID}
	if b.messages == nil {
		b.byMajority()
	}
	for _, m := range b.messages {
		certificate.Signatures = append(certificate.Signatures, m.sign().CertifyMessage)
	}
	c.flush()
	c.store.certificates.Store(b.layer, codec.MustEncode(&certificate))
	c.whether("certificate", func(n *node) bool {
		var opinion wire.LayerOpinion
		require.NoError(c.t, c.observer.ask(n, fetch.Opinions, &wire.OpinionRequest{Layer: b.layer}, &opinion), n.name)
		return opinion.Certified != nil && *opinion.Certified == b.id
	})
	c.stored("block", wire.HintBlock, wire.Pad32(b.id))
	if b.then == nil {
		c.disconnected()
		return
	}
	c.until(patience, c.serves(wire.HintBlock, wire.Pad32(b.id)))
	b.then()
}
