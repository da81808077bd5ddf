package simulation

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// faults are the layers in which an identity signs two messages in a slot.
type faults struct {
	from, to wire.LayerID
	inHare   bool // hare messages instead of ballots
	// evidence has the messages that prove it.
	evidence []evidence
}

// evidence are two messages in one slot.
type evidence struct {
	layer wire.LayerID
	both  [2]*message
}

// never is later than all layers.
const never = ^wire.LayerID(0)

// proven returns the layer from which on all nodes know that the identity is malicious; never if no
// two nodes accepted different messages.
func (f *faults) proven() wire.LayerID {
	for _, e := range f.evidence {
		if e.both[0].accepted && e.both[1].accepted {
			return e.layer + 2
		}
	}
	return never
}

func (f faults) in(layer wire.LayerID) bool      { return f.from <= layer && layer < f.to }
func (f faults) hare(layer wire.LayerID) bool    { return f.inHare && f.in(layer) }
func (f faults) ballots(layer wire.LayerID) bool { return !f.inHare && f.in(layer) }

// proposeTwice publishes two proposals: one refers to the first ballot of the epoch, the other
// declares its slots again. It returns false before there is a first ballot.
func (n *node) proposeTwice(d *draft) bool {
	first := n.db.ballots[d.Reference]
	if first == nil {
		return false
	}
	second := *d
	second.Reference, second.Epoch = wire.BallotID{}, first.EpochData
	n.publishBoth(d.author, topicProposal, codec.MustEncode(d.sign((*identity).forge)),
		codec.MustEncode(second.sign((*identity).forge)))
	return true
}

// equivocate publishes two different messages in a round of hare, if there is a second value.
func (n *node) equivocate(author *identity, m *wire.HareMessage) bool {
	second := *m
	switch value := &second.Body.Value; {
	case value.Reference != nil:
		value.Reference = new(wire.Sum(value.Reference[:]))
	case len(value.Proposals) > 0:
		value.Proposals = value.Proposals[1:]
	default:
		return false
	}
	var raw [2][]byte
	for i, variant := range []*wire.HareMessage{m, &second} {
		variant.Signature = author.forge(signing.SignHare{Meta: variant.Body.Metadata()})
		wired, err := n.hare.WireForm(variant)
		n.net.check(err == nil, n, "hare message: %v", err)
		raw[i] = codec.MustEncode(wired)
	}
	n.publishBoth(author, topicHare, raw[0], raw[1])
	return true
}

// publishBoth sends one message to half of the nodes, and another to the rest.
func (n *node) publishBoth(author *identity, topic string, a, b []byte) {
	both := [2]*message{newMessage(topic, a), newMessage(topic, b)}
	if !n.net.divided {
		author.faults.evidence = append(author.faults.evidence, evidence{n.layer(), both})
	}
	for i, to := range n.net.nodes {
		n.net.send(n, to, both[i%2])
	}
}
