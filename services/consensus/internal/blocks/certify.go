package blocks

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

// Handle validates a certify message from gossip (spec 06 §11.3).
func (w *Worker) Handle(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
	if !w.deps.Listening() {
		return validation.Result{Action: validation.Ignore, Rule: "not_listening"}, nil
	}
	return w.deps.Engine.Certificates.Certify(ctx, m.Body)
}

// certifyAll certifies outputs one after the other, in parallel with the making of
// blocks.
func (w *Worker) certifyAll(ctx context.Context) {
	// An earlier process may have died before it certified these. Signing again returns
	// the same messages.
	again, err := w.deps.Engine.Certificates.Uncertified(ctx)
	if err != nil && ctx.Err() == nil {
		w.deps.Log.Warn("reading uncertified layers failed", telemetry.KeyErr, err)
	}
	for _, c := range again {
		w.certifyOrWarn(ctx, c)
	}
	for {
		select {
		case <-ctx.Done():
			return
		case c := <-w.certify:
			w.certifyOrWarn(ctx, c)
		}
	}
}

func (w *Worker) certifyOrWarn(ctx context.Context, c engine.Uncertified) {
	health.Report(ctx, w.deps.Log, "certifying a layer", w.certifyOne(ctx, c), telemetry.KeyLayer, c.Layer)
}

// certifyOne publishes the certify messages of all local identities in the committee
// (spec 06 §11.2): it requests all proofs at once, and then all signatures.
func (w *Worker) certifyOne(ctx context.Context, c engine.Uncertified) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	identities := w.deps.Keys.Identities()
	if len(identities) == 0 {
		return nil
	}
	beacon, ok := w.deps.Engine.BeaconOf(w.params.Epoch(c.Layer))
	if !ok {
		return fmt.Errorf("epoch %d has no beacon", w.params.Epoch(c.Layer))
	}
	// Leave out the identities that are known to win no seat. The empty seat only describes the committee.
	identities = hare.Candidates(ctx, w.deps.Keys, w.deps.Engine.Oracle, beacon,
		w.deps.Engine.Certificates.Seat(c.Layer, wire.NodeID{}, wire.VrfSignature{}), identities)
	message := eligibility.Message(beacon, block.Round, c.Layer)
	items := make([]contract.VRFItem, len(identities))
	for i, id := range identities {
		items[i] = contract.VRFItem{NodeID: id, Message: message}
	}
	var messages []wire.CertifyMessage
	for i, r := range w.deps.Keys.Prove(ctx, items) {
		if r.Outcome != contract.Signed {
			continue
		}
		count, err := w.deps.Engine.Oracle.Count(w.deps.Engine.Certificates.Seat(c.Layer, identities[i], r.Proof))
		if err == nil && count > 0 {
			messages = append(messages, wire.CertifyMessage{
				CertifyContent: wire.CertifyContent{
					LayerID: c.Layer, BlockID: c.Block, EligibilityCnt: count, Proof: r.Proof,
				},
				SmesherID: identities[i],
			})
		}
	}
	return w.publishCertify(ctx, w.sign(ctx, messages))
}

// sign returns the messages that were signed.
func (w *Worker) sign(ctx context.Context, messages []wire.CertifyMessage) []wire.CertifyMessage {
	if len(messages) == 0 {
		return nil
	}
	items := make([]contract.SignItem, len(messages))
	for i := range messages {
		items[i] = contract.SignItem{
			NodeID: messages[i].SmesherID, Domain: uint8(signing.Hare), Body: messages[i].SignedBytes(),
		}
	}
	signed := messages[:0]
	for i, r := range w.deps.Keys.Sign(ctx, items) {
		if r.Outcome != contract.Signed {
			w.deps.Log.Warn("certify message not signed", telemetry.KeySmesher, messages[i].SmesherID,
				telemetry.KeyLayer, messages[i].LayerID, telemetry.KeyReason, r.Reason)
			continue
		}
		messages[i].Signature = r.Signature
		signed = append(signed, messages[i])
	}
	return signed
}

// publishCertify publishes the messages that the local certifier accepts.
func (w *Worker) publishCertify(ctx context.Context, messages []wire.CertifyMessage) error {
	var outgoing [][]byte
	for i := range messages {
		raw := codec.MustEncode(&messages[i])
		result, err := w.deps.Engine.Certificates.Certify(ctx, raw)
		if err != nil {
			return err
		}
		if result.Action != validation.Accept {
			w.deps.Log.Warn("local certify message invalid", telemetry.KeySmesher, messages[i].SmesherID,
				telemetry.KeyReason, result.Rule, "detail", result.Detail)
			continue
		}
		outgoing = append(outgoing, raw)
	}
	if len(outgoing) == 0 {
		return nil
	}
	w.deps.Metrics.published(len(outgoing))
	w.deps.Publisher.Publish(contract.TopicCertify, outgoing...)
	return nil
}
