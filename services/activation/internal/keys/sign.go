package keys

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// queueBytes limits each queue of requests.
const queueBytes = 64 << 20

func (h *Holder) serveSigning(ctx context.Context) error {
	// A round of hare must not wait for the transaction of proposals or certificates.
	signatures := bus.Queue{Length: 4096, Bytes: queueBytes, Batch: 64, Workers: 4}
	proving := bus.Queue{Length: 4096, Bytes: queueBytes, Batch: 64, Workers: 2}
	_, e1 := bus.ServeBatch(ctx, h.deps.Bus, contract.Sign(h.cfg.Replica), signatures, h.sign)
	_, e2 := bus.ServeBatch(ctx, h.deps.Bus, contract.ProveVRF(h.cfg.Replica), proving, h.prove)
	return errors.Join(e1, e2)
}

// sign handles requests for signatures, all of a batch in one transaction of the guard. A repeat is
// harmless: the same bytes get the same signature.
func (h *Holder) sign(ctx context.Context, calls []*bus.Call[contract.SignRequest, contract.SignReply]) {
	replies := make([]contract.SignReply, len(calls))
	var items []guard.Item
	var results []*contract.SignResult // for each item, its place in the replies
	for i, call := range calls {
		replies[i].Results = make([]contract.SignResult, len(call.Request.Items))
		for j := range call.Request.Items {
			item := &call.Request.Items[j]
			result := &replies[i].Results[j]
			request := signing.RequestOf(signing.Domain(item.Domain), item.Body)
			if request == nil {
				*result = contract.SignResult{Outcome: contract.SignRefused, Reason: guard.ReasonNoRule}
				h.deps.Metrics.Signing.WithLabelValues("", guard.Refused.String()).Inc()
				continue
			}
			items = append(items, guard.Item{NodeID: item.NodeID, Request: request})
			results = append(results, result)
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

// outcomes maps the guard's outcomes to the outcomes on the bus.
var outcomes = [...]contract.SignOutcome{
	guard.Unknown: contract.SignUnknown, guard.Signed: contract.Signed,
	guard.Refused: contract.SignRefused, guard.Closed: contract.SignRefused, guard.Inactive: contract.SignRefused,
	guard.Early: contract.SignRefused, guard.NotHeld: contract.SignNotHeld,
}

// prove handles requests for VRF proofs. A repeat returns the same bytes.
func (h *Holder) prove(ctx context.Context, calls []*bus.Call[contract.VRFRequest, contract.VRFReply]) {
	for _, call := range calls {
		items := call.Request.Items
		reply := contract.VRFReply{Results: make([]contract.VRFResult, len(items))}
		const pieceSize = 16
		err := parallel.Spread(ctx, len(items), pieceSize, func(from, to int) {
			for i := from; i < to; i++ {
				reply.Results[i].Outcome = contract.SignNotHeld
				if proof, ok := h.guard.Prove(items[i].NodeID, items[i].Message, items[i].Draw); ok {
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
