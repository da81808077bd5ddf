package activation

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// Limits of queues in bytes.
const (
	gossipBytes = 64 << 20
	syncBytes   = 256 << 20
)

// serve subscribes to all subjects of the service.
func (w *working) serve(ctx context.Context) error {
	gossip := bus.Queue{Length: w.cfg.GossipQueue, Full: actor.DropOldest, Bytes: gossipBytes, Batch: w.cfg.Batch}
	sync := bus.Queue{Length: w.cfg.SyncQueue, Full: actor.Reject, Bytes: syncBytes, Batch: w.cfg.Batch, Workers: intake.PipelineDepth}
	proofs := bus.Queue{Length: 1024, Full: actor.Reject, Bytes: gossipBytes, Batch: 64}
	proving := bus.Queue{Length: 4096, Full: actor.Reject, Bytes: gossipBytes, Batch: 64, Workers: 2}
	// A round of hare must not wait for the transaction of proposals or certificates.
	signing := bus.Queue{Length: 4096, Full: actor.Reject, Bytes: gossipBytes, Batch: 64, Workers: 4}
	if err := w.serveActs(ctx); err != nil {
		return err
	}
	_, e1 := bus.ServeBatch(ctx, w.deps.Bus, contract.GossipIn(contract.TopicATX), gossip, validateATXs(w, w.gossiped))
	_, e2 := bus.ServeBatch(ctx, w.deps.Bus, contract.SyncIn(wire.HintATX), sync, validateATXs(w, w.fetched))
	_, e3 := bus.ServeBatch(ctx, w.deps.Bus, contract.SyncIn(wire.HintPoet), proofs, w.validatePoets)
	_, e4 := bus.ServeBatch(ctx, w.deps.Bus, contract.GossipIn(contract.TopicMalfeasance), proofs, validateProofs(w, w.gossipedProof))
	_, e9 := bus.ServeBatch(ctx, w.deps.Bus, contract.ReportMalfeasance(), proofs, validateProofs(w, reportedProof))
	_, e5 := bus.ServeBatch(ctx, w.deps.Bus, contract.SyncIn(wire.HintMalfeasance), proofs, validateProofs(w, w.fetchedProof))
	_, e6 := bus.ServeBatch(ctx, w.deps.Bus, contract.Sign(w.cfg.Replica), signing, w.sign)
	_, e7 := bus.ServeBatch(ctx, w.deps.Bus, contract.ProveVRF(w.cfg.Replica), proving, w.prove)
	_, e8 := bus.Serve(ctx, w.deps.Bus, contract.Identities(w.cfg.Replica), bus.Queue{Length: 64, Full: actor.Reject}, w.identities)
	return errors.Join(e1, e2, e3, e4, e5, e6, e7, e8, e9, w.tasks.Serve(ctx), w.serveOperator(ctx), w.serveIdentities(ctx))
}

func (w *working) gossiped(m contract.PeerMessage, at time.Time) intake.Item {
	return intake.Item{Blob: m.Body, Received: at}
}

func (w *working) fetched(o contract.FetchedObject, at time.Time) intake.Item {
	return intake.Item{Blob: o.Body, Source: atx.Source{Sync: true, Expected: o.Hash}, Received: at}
}

// synced reports whether identities take part in the network.
func (w *working) synced() bool {
	if w.gossip == nil {
		return true
	}
	status, _ := w.gossip.Latest()
	return status.Synced
}

// listening reports whether gossip is validated: the node has what ATXs build on.
func (w *working) listening() bool {
	if w.gossip == nil {
		return true
	}
	status, _ := w.gossip.Latest()
	return status.Synced || status.ATXSynced
}

// validateATXs handles a batch. A repeat finds the ATX stored, or validates it again.
func validateATXs[Req any](w *working, item func(Req, time.Time) intake.Item) bus.BatchHandler[Req, validation.Result] {
	pipeline := w.intake.Pipeline()
	return func(ctx context.Context, calls []*bus.Call[Req, validation.Result]) {
		now := w.deps.Now()
		items := make([]intake.Item, len(calls))
		for i, call := range calls {
			items[i] = item(call.Request, now)
		}
		if !items[0].Source.Sync && !w.listening() {
			replyAll(calls, notSynced)
			return
		}
		w.metrics.Batch("atx", len(items))
		outcomes, err := pipeline.Handle(ctx, items, w.epoch(now))
		if err == nil {
			err = w.checkCopied(ctx, items, outcomes)
		}
		if err != nil {
			failAll(w, calls, "ATXs", err)
			return
		}
		for i, call := range calls {
			w.replyATX(call.Reply, call.Fail, &outcomes[i])
		}
	}
}

var notSynced = validation.Result{Action: validation.Ignore, Rule: "not_synced"}

func replyAll[Req any](calls []*bus.Call[Req, validation.Result], j validation.Result) {
	for _, call := range calls {
		call.Reply(j)
	}
}

func (w *working) replyATX(reply func(validation.Result), fail func(error), out *atx.Outcome) {
	j, err := validation.Of(out.Action, out.Err, out.Missing.Objects()...)
	w.metrics.Validated("atx", j.Action.String(), j.Rule)
	if err != nil {
		w.deps.Log.Error("ATX validation failed", "err", err)
		fail(err)
		return
	}
	reply(j)
}

// failAll replies to all calls of a batch with an internal error.
func failAll[Req, Rep any](w *working, calls []*bus.Call[Req, Rep], what string, err error) {
	w.deps.Log.Error("batch failed", "kind", what, "err", err)
	for _, call := range calls {
		call.Fail(err)
	}
}

// validatePoets handles a batch. An invalid proof is ignored, not rejected: peers are not penalised
// for it (spec 03 §17.2). A repeat finds the proof stored.
func (w *working) validatePoets(ctx context.Context, calls []*bus.Call[contract.FetchedObject, validation.Result]) {
	items := make([]intake.PoetItem, len(calls))
	for i, call := range calls {
		items[i] = intake.PoetItem{Ref: wire.PoetProofRef(call.Request.Hash), Blob: call.Request.Body}
	}
	w.metrics.Batch("poet", len(items))
	results, err := w.intake.Poets(ctx, items)
	if err != nil {
		failAll(w, calls, "PoET proofs", err)
		return
	}
	for i, call := range calls {
		j := validation.Result{Action: validation.Accept}
		if e, ok := errors.AsType[*poet.RuleError](results[i]); ok {
			j = validation.Result{Action: validation.Ignore, Rule: string(e.Rule), Detail: e.Error()}
		} else if results[i] != nil {
			call.Fail(results[i])
			continue
		}
		w.metrics.Validated("poet", j.Action.String(), j.Rule)
		call.Reply(j)
	}
}

func (w *working) gossipedProof(m contract.PeerMessage, at time.Time) intake.ProofItem {
	return intake.ProofItem{Body: m.Body, Received: at}
}

// reportedProof is to be published, except that of hare's messages, which peers have seen (spec 04
// §15.4).
func reportedProof(p wire.MalfeasanceProof, at time.Time) intake.ProofItem {
	return intake.ProofItem{
		Body: codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: p}), Reported: true, Publish: p.Type != wire.HareEquivocation, Received: at,
	}
}

func (w *working) fetchedProof(o contract.FetchedObject, at time.Time) intake.ProofItem {
	return intake.ProofItem{Body: o.Body, Sync: true, Expected: wire.NodeID(o.Hash), Received: at}
}

// validateProofs handles a batch of malfeasance proofs. A repeat finds the identity malicious.
func validateProofs[Req any](w *working, item func(Req, time.Time) intake.ProofItem) bus.BatchHandler[Req, validation.Result] {
	return func(ctx context.Context, calls []*bus.Call[Req, validation.Result]) {
		now := w.deps.Now()
		items := make([]intake.ProofItem, len(calls))
		for i, call := range calls {
			items[i] = item(call.Request, now)
		}
		if !items[0].Sync && !items[0].Reported && !w.listening() {
			replyAll(calls, notSynced)
			return
		}
		w.metrics.Batch("malfeasance", len(items))
		outcomes, err := w.intake.Malfeasance(ctx, malfeasance.PostVerifier{Verifier: w.post}, items)
		if err != nil {
			failAll(w, calls, "malfeasance proofs", err)
			return
		}
		for i, call := range calls {
			w.replyProof(call.Reply, call.Fail, &outcomes[i])
		}
	}
}

func (w *working) replyProof(reply func(validation.Result), fail func(error), out *malfeasance.Outcome) {
	r, err := validation.Of(out.Action, out.Err)
	if err != nil {
		w.deps.Log.Error("malfeasance proof validation failed", "err", err)
		fail(err)
		return
	}
	if out.Effects != nil && w.guard.HasKey(out.Effects.NodeID) {
		w.metrics.Retired.WithLabelValues(metrics.Malicious).Inc()
		w.deps.Log.Error("identity retired: proven malicious", telemetry.KeySmesher, out.Effects.NodeID)
	}
	w.metrics.Validated("malfeasance", r.Action.String(), r.Rule)
	reply(r)
}
