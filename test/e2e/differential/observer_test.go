package differential_test

import (
	"sync"
	"testing"

	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// observer is the honest scripted peer. It serves the history, hears what each node relays, and asks what it has.
type observer struct {
	*scripted
	heard sync.Map // a set of notes
}

// note says that a node has relayed a message, or that an identity has listed something in one.
type note struct{ who, what any }

// choice is a proposal in a preround message, by its id or its compact id.
type choice struct {
	layer wire.LayerID
	id    any
}

func (w *world) observe(t *testing.T) {
	o := &observer{scripted: newScripted(t, &w.params, w.shared)}
	o.OnGossip(func(from libpeer.ID, topic string, body []byte) {
		o.add(from, peer.MessageID(topic, body))
		if p := new(wire.Proposal); topic == peer.TopicProposal && codec.Decode(body, p) == nil {
			o.add(p.SmesherID, p.Layer)
			for _, id := range p.TxIDs {
				o.add(p.SmesherID, id)
			}
		}
		if topic != w.hareTopic() {
			return
		}
		if m, err := wire.DecodeHare(body, w.drafts); err == nil && m.Body.Round == wire.Preround {
			for _, id := range m.Body.Value.Proposals {
				o.add(m.Sender, choice{m.Body.Layer, id})
			}
			for _, id := range m.Body.Value.CompactProposals {
				o.add(m.Sender, choice{m.Body.Layer, id})
			}
		}
	})
	w.observer = o
}

func (o *observer) add(who, what any) { o.heard.Store(note{who, what}, nil) }

func (o *observer) has(who, what any) bool {
	_, ok := o.heard.Load(note{who, what})
	return ok
}
