package hare

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/eligibility"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// signChunk is how many signatures one request has: requests run in parallel, and
// messages are validated while others are signed.
const signChunk = 256

// localMessage is a message of a local identity, with the bytes that were signed.
type localMessage struct {
	*wire.HareMessage
	body []byte
}

// roundResult counts what became of a round's local messages. It belongs to the driver's
// goroutine.
type roundResult struct {
	protocol.Sign
	openRequests   int // requests that are running
	published      int
	unsigned, late int
	refusal        string // the last one
	err            error  // why hare dropped the last one
}

// sign requests a round's signatures. Messages without one are not published.
func (d *Driver) sign(v *version, e protocol.Sign) {
	round := &roundResult{Sign: e}
	byHolder := make(map[string][]*wire.HareMessage)
	for _, m := range e.Messages {
		holder := d.deps.Keys.Holder(m.Sender)
		byHolder[holder] = append(byHolder[holder], m)
	}
	for _, held := range byHolder {
		for messages := range slices.Chunk(held, signChunk) {
			round.openRequests++
			d.spawn(func(ctx context.Context) {
				signed, refusal := d.requestSignatures(ctx, messages)
				_ = d.runInDriver(ctx, func() { d.onSigned(v, round, signed, len(messages)-len(signed), refusal) })
			})
		}
	}
}

// requestSignatures has messages signed. It returns those that were, and the reason for the last one that was not.
func (d *Driver) requestSignatures(
	ctx context.Context, messages []*wire.HareMessage,
) (signed []localMessage, refusal string) {
	items := make([]contract.SignItem, len(messages))
	for i, m := range messages {
		items[i] = contract.SignItem{NodeID: m.Sender, Domain: uint8(signing.Hare), Body: m.SignedBytes()}
	}
	signed = make([]localMessage, 0, len(items))
	for i, r := range d.deps.Keys.Sign(ctx, items) {
		if r.Outcome != contract.Signed {
			refusal = fmt.Sprintf("%d %s", r.Outcome, r.Reason)
			continue
		}
		messages[i].Signature = r.Signature
		signed = append(signed, localMessage{messages[i], items[i].Body})
	}
	return signed, refusal
}

// onSigned validates local messages and publishes those that hare accepts. It drops those
// that are too late for their session.
func (d *Driver) onSigned(v *version, round *roundResult, messages []localMessage, unsigned int, refusal string) {
	accepted := make([]outgoing, 0, len(messages))
	for i := range messages {
		// While validating is set, the core's callbacks trust this message's signature and seats.
		d.validating = &messages[i]
		step := v.core.Signed(messages[i].HareMessage)
		d.validating = nil
		if step.Action != validation.Accept {
			round.late++
			round.err = step.Err
		}
		for _, effect := range step.Effects {
			if e, ok := effect.(protocol.Publish); ok {
				accepted = append(accepted, outgoing{messages[i], v.topic, e.Message})
			} else {
				d.applyEffects(v, []protocol.Effect{effect})
			}
		}
	}
	d.enqueue(accepted)
	round.published += len(accepted)
	round.unsigned += unsigned
	if unsigned > 0 {
		round.refusal = refusal
	}
	round.openRequests--
	if round.openRequests == 0 {
		d.summarise(v, round)
	}
}

// summarise reports what became of a round's messages.
func (d *Driver) summarise(v *version, round *roundResult) {
	after := d.deps.Now().Sub(d.layers.Start(round.Layer).Add(v.core.Params().RoundStart(round.At)))
	d.deps.Metrics.sent(round.published, after)
	d.deps.Metrics.dropped(round.unsigned, round.late)
	d.deps.Log.Debug("hare messages published", telemetry.KeyLayer, round.Layer, telemetry.KeyRound, round.At,
		"messages", round.published, "late", round.late, "after", after)
	if round.unsigned > 0 {
		d.deps.Log.Warn("hare messages not signed", telemetry.KeyLayer, round.Layer, telemetry.KeyRound, round.At,
			"messages", round.unsigned, "one", round.refusal)
	}
	if round.late > 0 {
		d.deps.Log.Info("hare messages dropped: session over", telemetry.KeyLayer, round.Layer,
			telemetry.KeyRound, round.At, "messages", round.late, "after", after, "one", round.err)
	}
}

// outgoing is a message that waits for its publication.
type outgoing struct {
	localMessage
	topic   contract.GossipTopic
	message []byte
}

// enqueue passes messages to publish.
func (d *Driver) enqueue(messages []outgoing) {
	if len(messages) == 0 {
		return
	}
	select {
	case d.outbox <- messages:
	default:
		d.deps.Log.Warn("hare messages dropped: queue full", "messages", len(messages))
	}
}

// publish publishes messages in order.
func (d *Driver) publish() {
	for {
		select {
		case <-d.ctx.Done():
			return
		case messages := <-d.outbox:
			d.publishBatch(messages)
		}
	}
}

// publishBatch publishes messages, which have one topic. It verifies their signatures: peers never receive an invalid
// one, and the round does not wait for the verification.
func (d *Driver) publishBatch(messages []outgoing) {
	end := d.deps.BeginStep("publishing hare's messages")
	defer end()
	verified := make([][]byte, 0, len(messages))
	for i := range messages {
		m := &messages[i]
		if !d.deps.Node.VerifyHare(m.Sender, m.body, m.Signature) {
			d.deps.Log.Error("activation returned an invalid signature", telemetry.KeySmesher, m.Sender)
			continue
		}
		verified = append(verified, m.message)
	}
	d.deps.Publisher.Publish(messages[0].topic, verified...)
}

// signedAs reports whether a signature belongs to the message.
func (m *localMessage) signedAs(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return m != nil && m.Sender == id && m.Signature == sig && bytes.Equal(m.body, body)
}

// hasSeat reports whether a seat belongs to the message, which was counted here.
func (m *localMessage) hasSeat(s *eligibility.Seat, claimed uint16) bool {
	return m != nil && m.Sender == s.Node && m.Body.Layer == s.Layer && m.Body.Absolute() == s.Round &&
		m.Body.Eligibility == wire.HareEligibility{Proof: s.Proof, Count: claimed}
}

// localOracle is the oracle of the cores. It trusts the seats of local messages.
type localOracle struct {
	protocol.Oracle
	*Driver
}

// Validate implements protocol.Oracle.
func (s localOracle) Validate(seat eligibility.Seat, claimed uint16) (bool, error) {
	if s.validating.hasSeat(&seat, claimed) {
		return true, nil
	}
	return s.Oracle.Validate(seat, claimed)
}
