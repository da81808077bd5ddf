package history

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// member is an identity with seats in a committee.
type member struct {
	key   signing.Key
	seats wire.HareEligibility
}

// committee returns the heavy identities that have seats in a round.
func (h *History) committee(layer wire.LayerID, absolute uint32, size int) (members []member, _ error) {
	p := &h.params
	target, err := eligibility.Params{
		LayersPerEpoch: p.LayersPerEpoch, Confidence: p.EligibilityConfidence, EffectiveGenesis: p.EffectiveGenesis(),
	}.TargetEpoch(layer)
	if err != nil {
		return nil, err
	}
	e := h.epochs[target]
	tables := eligibility.NewTables(1 << 10)
	message := eligibility.Message(Beacon(p.Epoch(layer)), absolute, layer)
	for identity := range heavy {
		lottery, err := eligibility.NewLottery(size, e.weight(identity), e.totalWeight())
		if err != nil {
			return nil, err
		}
		count, err := tables.Count(lottery, eligibility.Fraction(h.drawers[identity].Draw(message)))
		if err != nil {
			return nil, err
		}
		if count > 0 {
			seed := seedOf(identity)
			seats := wire.HareEligibility{Proof: vrf.Prove(seed, message), Count: count}
			members = append(members, member{signing.NewKey(seed), seats})
		}
	}
	return members, nil
}

// Committees are elected for a live layer: for its certificate, and for two iterations of hare, as in a network
// without faults.
type Committees struct {
	history    *History
	layer      wire.LayerID
	rounds     []round
	certifiers []member
}

type round struct {
	at      wire.IterRound
	members []member
}

// Committees elects the committees of a live layer, which takes much longer than signing their messages.
func (h *History) Committees(layer wire.LayerID) (c *Committees, err error) {
	c = &Committees{history: h, layer: layer}
	params := hare.Params{HareParams: h.params.Hare3}
	for at := (wire.IterRound{}); at.Iter < 2; at = hare.NextSendRound(at) {
		seat := params.Seat(layer, at, wire.NodeID{}, wire.VrfSignature{})
		members, err := h.committee(layer, seat.Round, seat.Committee)
		if err != nil {
			return nil, err
		}
		c.rounds = append(c.rounds, round{at, members})
	}
	c.certifiers, err = h.committee(layer, block.Round, int(h.params.Certificate.CommitteeSize))
	return c, err
}

// Hare returns the messages with which hare agrees on some proposals.
func (c *Committees) Hare(proposals []wire.ProposalID) (messages [][]byte) {
	list := slices.SortedFunc(slices.Values(proposals), wire.Compare20[wire.ProposalID])
	for _, r := range c.rounds {
		body := wire.HareBody{Layer: c.layer, IterRound: r.at, Value: wire.HareValue{Proposals: list}}
		if r.at.Round >= wire.Commit {
			body.Value = wire.HareValue{Reference: new(hare.ListReference(list))}
		}
		for _, m := range r.members {
			body.Eligibility = m.seats
			messages = append(messages, codec.MustEncode(&wire.HareMessage{
				Body: body, Sender: m.key.NodeID(),
				Signature: c.history.sign(m.key, signing.SignHare{Meta: body.Metadata()}),
			}))
		}
	}
	return messages
}

// Certify returns the messages that certify a block.
func (c *Committees) Certify(id wire.BlockID) (messages [][]byte) {
	for _, m := range c.certifiers {
		content := wire.CertifyContent{
			LayerID: c.layer, BlockID: id, EligibilityCnt: m.seats.Count, Proof: m.seats.Proof,
		}
		messages = append(messages, codec.MustEncode(&wire.CertifyMessage{
			CertifyContent: content, SmesherID: m.key.NodeID(),
			Signature: c.history.sign(m.key, signing.SignCertify{Content: content}),
		}))
	}
	return messages
}
