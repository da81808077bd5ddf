package validator

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/attacks"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// Limits of the ATXs that wait for validation, and that are validated together.
const (
	gossipQueue = 4096
	syncQueue   = 8192
	maxBatch    = 1024
)

// Limits of queues in bytes.
const (
	gossipBytes = 64 << 20
	syncBytes   = 256 << 20
)

// Serve validates what gossip, sync and consensus send, until the connection drains.
func (v *Validator) Serve(ctx context.Context) error {
	gossip := bus.Queue{Length: gossipQueue, DropOldest: true, Bytes: gossipBytes, Batch: maxBatch}
	sync := bus.Queue{
		Length: syncQueue, Bytes: syncBytes, Batch: maxBatch,
		Workers: intake.PipelineDepth,
	}
	proofs := bus.Queue{Length: 1024, Bytes: gossipBytes, Batch: 64}
	conn := v.deps.Bus
	_, e1 := bus.ServeBatch(ctx, conn, contract.GossipIn(contract.TopicATX), gossip, validateATXs(v, gossipedATX))
	_, e2 := bus.ServeBatch(ctx, conn, contract.SyncIn(wire.HintATX), sync, validateATXs(v, fetchedATX))
	_, e3 := bus.ServeBatch(ctx, conn, contract.SyncIn(wire.HintPoet), proofs, v.validatePoets)
	_, e4 := bus.ServeBatch(ctx, conn, contract.GossipIn(contract.TopicMalfeasance), proofs,
		validateProofs(v, gossipedProof))
	_, e5 := bus.ServeBatch(ctx, conn, contract.ReportMalfeasance(), proofs, validateProofs(v, reportedProof))
	_, e6 := bus.ServeBatch(ctx, conn, contract.SyncIn(wire.HintMalfeasance), proofs, validateProofs(v, fetchedProof))
	return errors.Join(e1, e2, e3, e4, e5, e6)
}

func gossipedATX(m contract.PeerMessage, at time.Time) intake.Item {
	return intake.Item{Blob: m.Body, Received: at}
}

func fetchedATX(o contract.FetchedObject, at time.Time) intake.Item {
	return intake.Item{Blob: o.Body, Source: atx.Source{Sync: true, Expected: o.Hash}, Received: at}
}

// validateATXs returns the handler for batches of ATXs from one source. A repeat finds the ATX stored, or fails again.
func validateATXs[Req any](
	v *Validator, item func(Req, time.Time) intake.Item,
) bus.BatchHandler[Req, validation.Result] {
	pipeline := v.intake.Pipeline()
	return func(ctx context.Context, calls []*bus.Call[Req, validation.Result]) {
		now := v.deps.Now()
		items := make([]intake.Item, len(calls))
		for i, call := range calls {
			items[i] = item(call.Request, now)
		}
		// All items of a batch have the same source, so the first item shows whether they are gossip.
		if !items[0].Source.Sync && !v.deps.Listening() {
			replyAll(calls, notSynced)
			return
		}
		v.deps.Metrics.Batch("atx", len(items))
		ctx, cancel := outliveDeadline(ctx)
		defer cancel()
		outcomes, err := pipeline.Handle(ctx, items, v.calendar.EpochAt(now))
		if err == nil {
			err = v.showLocalATXsToGuard(ctx, items, outcomes)
		}
		if err != nil {
			failAll(v, calls, "ATXs", err)
			return
		}
		for i, call := range calls {
			v.replyATX(call.Reply, call.Fail, &outcomes[i])
		}
	}
}

// batchTimeout is far more than a batch of initial ATXs takes without RandomX's dataset.
const batchTimeout = 5 * time.Minute

// outliveDeadline returns a context that is cancelled with ctx, except by its deadline. During a backlog, requests
// have little time left when their turn comes. If their batch ended with them, no batch would ever be stored.
func outliveDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithTimeout(context.WithoutCancel(ctx), batchTimeout)
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})
	return longer, func() { stop(); cancel() }
}

var notSynced = validation.Result{Action: validation.Ignore, Rule: "not_synced"}

func replyAll[Req any](calls []*bus.Call[Req, validation.Result], result validation.Result) {
	for _, call := range calls {
		call.Reply(result)
	}
}

// replyATX replies with an ATX's validation result, or fails the call after an internal error.
func (v *Validator) replyATX(reply func(validation.Result), fail func(error), outcome *atx.Outcome) {
	result, err := validation.Of(outcome.Action, outcome.Err, outcome.Missing.Objects()...)
	v.deps.Metrics.Validated("atx", result.Action.String(), result.Rule)
	if err != nil {
		v.deps.Log.Error("ATX validation failed", "err", err)
		fail(err)
		return
	}
	if outcome.Effects != nil && outcome.Effects.Row != nil {
		v.reportCheating(outcome.Effects)
	}
	reply(result)
}

// maxPlausibleSpeedup is how many times as fast as strict.CountedLeavesPerSecond a PoET may be without a report. The
// fastest processors reach about half of that.
const maxPlausibleSpeedup = 8

// reportCheating reports an accepted ATX that the strict rules would refuse, or weigh less. The reports ask the network
// to schedule those rules, so they end once the rules have an epoch.
func (v *Validator) reportCheating(accepted *atx.Effects) {
	network := &v.cfg.Network
	if len(network.RuleVersions) > 0 || v.cfg.SkipPosts {
		return
	}
	row := accepted.Row
	if accepted.Weak {
		v.deps.Metrics.WeakPosts.Inc()
		health.Of(v.deps.Log).Within(time.Hour).Event(health.Finding{
			Code: health.NetworkAttacked, Subject: "{count} {ATX claims|ATXs claim} unproven space",
		})
		v.deps.Log.Warn("ATX with a weak PoST proof accepted", telemetry.KeySmesher, row.NodeID,
			telemetry.KeyEpoch, row.PublishEpoch, "units", row.EffectiveUnits)
	}
	if row.Ticks > maxPlausibleSpeedup*strict.Of(network).MaxTicks {
		v.deps.Metrics.Attacks.Report(v.deps.Log, attacks.LongPoetRound, row.NodeID)
	}
}

// failAll replies to all calls of a batch with an internal error.
func failAll[Req, Rep any](v *Validator, calls []*bus.Call[Req, Rep], what string, err error) {
	v.deps.Log.Error("batch failed", "kind", what, "err", err)
	for _, call := range calls {
		call.Fail(err)
	}
}

// validatePoets handles a batch. An invalid proof is ignored, not rejected: peers are not penalised
// for it (spec 03 §17.2). A repeat finds the proof stored.
func (v *Validator) validatePoets(ctx context.Context, calls []*bus.Call[contract.FetchedObject, validation.Result]) {
	items := make([]intake.PoetItem, len(calls))
	for i, call := range calls {
		items[i] = intake.PoetItem{Ref: wire.PoetProofRef(call.Request.Hash), Blob: call.Request.Body}
	}
	v.deps.Metrics.Batch("poet", len(items))
	results, err := v.intake.FetchedPoets(ctx, items)
	if err != nil {
		failAll(v, calls, "PoET proofs", err)
		return
	}
	for i, call := range calls {
		result := validation.Result{Action: validation.Accept}
		if e, ok := errors.AsType[*poet.RuleError](results[i]); ok {
			result = validation.Result{Action: validation.Ignore, Rule: string(e.Rule), Detail: e.Error()}
		} else if results[i] != nil {
			call.Fail(results[i])
			continue
		}
		v.deps.Metrics.Validated("poet", result.Action.String(), result.Rule)
		call.Reply(result)
	}
}

func gossipedProof(m contract.PeerMessage, at time.Time) intake.ProofItem {
	return intake.ProofItem{Body: m.Body, Received: at}
}

// reportedProof returns the item for a proof that this node's consensus has made. The proof is gossiped, unless it is
// about hare messages, which the peers have seen themselves (spec 04 §15.4).
func reportedProof(p wire.MalfeasanceProof, at time.Time) intake.ProofItem {
	return intake.ProofItem{
		Body: codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: p}), Reported: true,
		Publish: p.Type != wire.HareEquivocation, Received: at,
	}
}

func fetchedProof(o contract.FetchedObject, at time.Time) intake.ProofItem {
	return intake.ProofItem{Body: o.Body, Sync: true, Expected: wire.NodeID(o.Hash), Received: at}
}

// validateProofs handles a batch of malfeasance proofs. A repeat finds the identity malicious.
func validateProofs[Req any](
	v *Validator, item func(Req, time.Time) intake.ProofItem,
) bus.BatchHandler[Req, validation.Result] {
	return func(ctx context.Context, calls []*bus.Call[Req, validation.Result]) {
		now := v.deps.Now()
		items := make([]intake.ProofItem, len(calls))
		for i, call := range calls {
			items[i] = item(call.Request, now)
		}
		fromGossip := !items[0].Sync && !items[0].Reported
		if fromGossip && !v.deps.Listening() {
			replyAll(calls, notSynced)
			return
		}
		v.deps.Metrics.Batch("malfeasance", len(items))
		outcomes, err := v.intake.Malfeasance(ctx, malfeasance.PostVerifier{Verifier: v.posts.Verifier}, items)
		if err != nil {
			failAll(v, calls, "malfeasance proofs", err)
			return
		}
		for i, call := range calls {
			v.replyProof(call.Reply, call.Fail, &outcomes[i])
		}
	}
}

// replyProof replies with a malfeasance proof's validation result, and logs if the proof is against a local identity.
func (v *Validator) replyProof(reply func(validation.Result), fail func(error), outcome *malfeasance.Outcome) {
	result, err := validation.Of(outcome.Action, outcome.Err)
	if err != nil {
		v.deps.Log.Error("malfeasance proof validation failed", "err", err)
		fail(err)
		return
	}
	if outcome.Effects != nil && v.deps.Keys.HasKey(outcome.Effects.NodeID) {
		v.deps.Metrics.States.WithLabelValues(signing.Malicious.String()).Inc()
		v.deps.Log.Error("identity retired: proven malicious", telemetry.KeySmesher, outcome.Effects.NodeID)
	}
	v.deps.Metrics.Validated("malfeasance", result.Action.String(), result.Rule)
	reply(result)
}
