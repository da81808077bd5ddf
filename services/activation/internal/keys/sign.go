package keys

import (
	"bytes"
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// queueBytes limits each queue of requests.
const queueBytes = 64 << 20

func (h *Holder) serveSigning(ctx context.Context) error {
	// A round of hare must not wait for the transaction of proposals or certificates.
	signatures := bus.Queue{Length: 4096, Full: actor.Reject, Bytes: queueBytes, Batch: 64, Workers: 4}
	proving := bus.Queue{Length: 4096, Full: actor.Reject, Bytes: queueBytes, Batch: 64, Workers: 2}
	_, e1 := bus.ServeBatch(ctx, h.deps.Bus, contract.Sign(h.cfg.Replica), signatures, h.sign)
	_, e2 := bus.ServeBatch(ctx, h.deps.Bus, contract.ProveVRF(h.cfg.Replica), proving, h.prove)
	return errors.Join(e1, e2)
}

// sign handles requests for signatures, all of a batch in one transaction of the guard. A repeat is
// harmless: the same bytes get the same signature.
func (h *Holder) sign(ctx context.Context, calls []*bus.Call[contract.SignRequest, contract.SignReply]) {
	replies := make([]contract.SignReply, len(calls))
	var items []guard.Item
	var results []*contract.SignResult
	for i, call := range calls {
		replies[i].Results = make([]contract.SignResult, len(call.Request.Items))
		for j := range call.Request.Items {
			it, result := &call.Request.Items[j], &replies[i].Results[j]
			request := RequestOf(signing.Domain(it.Domain), it.Body)
			if request == nil {
				*result = contract.SignResult{Outcome: contract.SignRefused, Reason: guard.ReasonNoRule}
				h.deps.Metrics.Signing.WithLabelValues("", guard.Refused.String()).Inc()
				continue
			}
			items, results = append(items, guard.Item{NodeID: it.NodeID, Request: request}), append(results, result)
		}
	}
	signed, err := h.guard.Sign(ctx, items)
	if err != nil {
		h.deps.Log.Error("signing failed", "err", err)
		for _, call := range calls {
			call.Fail(err)
		}
		return
	}
	for i, v := range signed {
		*results[i] = contract.SignResult{Outcome: outcomes[v.Outcome], Reason: v.Reason, Signature: v.Signature}
	}
	for i, call := range calls {
		call.Reply(replies[i])
	}
}

// outcomes maps the guard's outcomes to those of the contract.
var outcomes = [...]contract.SignOutcome{
	guard.Unknown: contract.SignUnknown, guard.Signed: contract.Signed,
	guard.Refused: contract.SignRefused, guard.Closed: contract.SignRefused, guard.Inactive: contract.SignRefused,
	guard.NotHeld: contract.SignNotHeld,
}

// RequestOf decodes what another service requests to sign; nil if its domain is not accepted. ATXs,
// marriages and registrations at PoETs are signed only by this service itself.
func RequestOf(domain signing.Domain, body []byte) signing.Request {
	switch domain {
	case signing.Proposal:
		var r signing.SignProposal
		return decoded(body, &r.Meta, func() signing.Request { return r })
	case signing.Ballot:
		var r signing.SignBallot
		return decoded(body, &r.Meta, func() signing.Request { return r })
	case signing.Hare:
		// Two messages share the domain; they differ in length.
		var certify signing.SignCertify
		if r := decoded(body, &certify.Content, func() signing.Request { return certify }); r != nil {
			return r
		}
		var r signing.SignHare
		return decoded(body, &r.Meta, func() signing.Request { return r })
	case signing.BeaconFirst:
		var r signing.SignBeaconFirst
		return decoded(body, &r.Body, func() signing.Request { return r })
	case signing.BeaconFollowup:
		var r signing.SignBeaconFollowup
		return decoded(body, &r.Body, func() signing.Request { return r })
	}
	return nil
}

// decoded requires that the body is exactly what will be signed.
func decoded[T any, P codec.Pointer[T]](body []byte, into P, request func() signing.Request) signing.Request {
	if codec.Decode(body, into) != nil {
		return nil
	}
	if again, err := codec.Encode(into); err != nil || !bytes.Equal(again, body) {
		return nil
	}
	return request()
}

// prove handles requests for VRF proofs. A repeat returns the same bytes.
func (h *Holder) prove(ctx context.Context, calls []*bus.Call[contract.VRFRequest, contract.VRFReply]) {
	for _, call := range calls {
		items := call.Request.Items
		reply := contract.VRFReply{Results: make([]contract.VRFResult, len(items))}
		err := parallel.Spread(ctx, len(items), 16, func(from, to int) {
			for i := from; i < to; i++ {
				reply.Results[i].Outcome = contract.SignNotHeld
				if proof, ok := h.guard.Prove(items[i].NodeID, items[i].Message); ok {
					reply.Results[i] = contract.VRFResult{Outcome: contract.Signed, Proof: proof}
				}
			}
		})
		if err != nil {
			call.Fail(err)
			continue
		}
		h.deps.Metrics.Signing.WithLabelValues("vrf", guard.Signed.String()).Add(float64(len(items)))
		call.Reply(reply)
	}
}
