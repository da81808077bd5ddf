package blocks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

// Deps are the dependencies of a worker.
type Deps struct {
	DB         db.Tables
	Bus        *bus.Conn
	Engine     *engine.Engine
	Keys       hare.Keys
	Publisher  hare.Publisher
	Proposals  *hare.Proposals
	HareLayers *hare.Layers
	Log        *slog.Logger
	// Listening reports whether the node accepts gossip.
	Listening func() bool
	// Missing receives blocks that the state needs. It must not block.
	Missing func([]wire.BlockID)
	// BeginStep, if set, watches each step of the worker until end is called.
	BeginStep func(name string) (end func())
	// Metrics may be nil.
	Metrics *Metrics
}

// Limits of queues and times.
const (
	// queueLength exceeds the number of layers that hare decides at a time.
	queueLength = 64
	// maxWaiting limits the layers that wait for the one below.
	maxWaiting = 100
	// pollEvery is the interval of checks for waiting layers (spec 06 §10.1).
	pollEvery = 500 * time.Millisecond
	// stepTimeout limits one layer's execution.
	stepTimeout = time.Minute
	// fetchTimeout limits the wait for proposals from peers.
	fetchTimeout = 20 * time.Second
)

// output is the set of proposals that hare agreed on.
type output struct {
	layer     wire.LayerID
	proposals []wire.ProposalID
}

// waiting is a plan that waits for the state, with its proposals.
type waiting struct {
	plan  *block.Plan
	parts []hare.Accepted
	// started is set once the state may have executed it.
	started bool
}

// Worker makes blocks. Use New.
type Worker struct {
	// refused is the number of layers in a row in which the network has accepted no local proposal.
	refused int
	deps    Deps
	params  network.Params

	queue   chan output
	certify chan engine.Uncertified
	notify  actor.Signal
	// waiting belongs to Run's goroutine.
	waiting map[wire.LayerID]waiting
}

// New makes a worker.
func New(params network.Params, deps Deps) *Worker {
	if deps.BeginStep == nil {
		deps.BeginStep = func(string) func() { return func() {} }
	}
	return &Worker{
		deps: deps, params: params,
		queue: make(chan output, queueLength), certify: make(chan engine.Uncertified, queueLength),
		waiting: make(map[wire.LayerID]waiting),
	}
}

// Enqueue implements hare.Results.
func (w *Worker) Enqueue(layer wire.LayerID, proposals []wire.ProposalID) {
	select {
	case w.queue <- output{layer, proposals}:
	default:
		w.deps.Log.Error("hare output dropped: queue full", telemetry.KeyLayer, layer)
		w.deps.HareLayers.Remove(layer)
	}
}

// Notify makes the worker check waiting layers before the next poll.
func (w *Worker) Notify() {
	w.notify.Notify()
}

// Run makes and certifies blocks until ctx ends.
func (w *Worker) Run(ctx context.Context) error {
	certifying, ctx := actor.NewGroup(ctx)
	defer certifying.Stop()
	defer w.setRefused(0) // the next leader counts anew
	certifying.Spawn(func() { w.certifyAll(ctx) })
	for {
		var poll <-chan time.Time
		if len(w.waiting) > 0 {
			poll = time.After(pollEvery)
		}
		select {
		case <-ctx.Done():
			return nil
		case out := <-w.queue:
			err := w.handle(ctx, out)
			health.Of(w.deps.Log).Until(ctx).Attempt(health.DutyFailed, "block", err)
			if err != nil && ctx.Err() == nil {
				w.deps.Log.Warn("making a block of hare's output failed", telemetry.KeyLayer, out.layer,
					telemetry.KeyErr, err)
			}
		case <-poll:
		case <-w.notify.C():
		}
		health.Report(ctx, w.deps.Log, "executing layers", w.executeWaiting(ctx))
	}
}

// handle plans a layer's block and adopts it. A plan that has to be executed first waits instead; in all other cases
// hare is done with the layer afterwards.
func (w *Worker) handle(ctx context.Context, out output) error {
	end := w.deps.BeginStep("making a block")
	defer end()
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	var plan *block.Plan
	var parts []hare.Accepted
	if len(out.proposals) > 0 {
		w.recordLocalAcceptance(out)
		var err error
		if plan, parts, err = w.plan(ctx, out); err != nil {
			w.deps.HareLayers.Remove(out.layer)
			w.deps.Metrics.countOutput(asNoOutput)
			return err
		}
		if plan.Optimistic {
			w.addWaiting(waiting{plan: plan, parts: parts})
			return nil
		}
	}
	defer w.deps.HareLayers.Remove(out.layer)
	var made *wire.Block
	how := asEmpty
	if plan != nil {
		made = plan.Block()
		how = asBlock
	}
	id, err := w.deps.Engine.AdoptOutput(ctx, out.layer, made, w.inclusionEvents(parts))
	if err != nil {
		w.deps.Metrics.countOutput(asNoOutput)
		return err
	}
	w.deps.Metrics.countOutput(how)
	return w.finish(ctx, out.layer, id, parts)
}

// recordLocalAcceptance records whether the network has accepted any of the local proposals of a layer.
func (w *Worker) recordLocalAcceptance(out output) {
	identities := make(map[wire.NodeID]bool)
	for _, id := range w.deps.Keys.Identities() {
		identities[id] = true
	}
	local := w.deps.Proposals.Of(out.layer, func(id wire.NodeID) bool {
		return identities[id] && !w.deps.Engine.IsMalicious(id)
	})
	if slices.ContainsFunc(local, func(id wire.ProposalID) bool { return slices.Contains(out.proposals, id) }) {
		w.setRefused(0)
	} else if len(local) > 0 {
		w.setRefused(w.refused + 1)
	}
}

func (w *Worker) setRefused(layers int) {
	w.refused = layers
	w.deps.Metrics.setRefused(layers)
	health.Of(w.deps.Log).Set(layers > 2, health.Finding{
		Code: health.VotesRefused, Subject: "The network rejected all of this node's proposals in {count} layers",
		Value: float64(layers),
	})
}

// finish has a layer's output certified, and the layer processed.
func (w *Worker) finish(ctx context.Context, layer wire.LayerID, id wire.BlockID, parts []hare.Accepted) error {
	w.deps.Log.Info("block adopted", telemetry.KeyLayer, layer, telemetry.KeyBlock, id, "proposals", len(parts))
	select {
	case w.certify <- engine.Uncertified{Layer: layer, Block: id}:
	default:
		w.deps.Log.Warn("layer not certified: queue full", telemetry.KeyLayer, layer)
	}
	reply, err := w.deps.Engine.Process(ctx, layer)
	if err != nil {
		return fmt.Errorf("process layer %d: %w", layer, err)
	}
	w.deps.Missing(reply.Missing)
	return nil
}

// plan collects a layer's proposals and transactions and plans its block.
func (w *Worker) plan(ctx context.Context, out output) (*block.Plan, []hare.Accepted, error) {
	parts, err := w.gather(ctx, out)
	if err != nil {
		return nil, nil, err
	}
	w.deps.Engine.Agreed(parts)
	candidates, err := w.candidates(ctx, out.layer, parts)
	if err != nil {
		return nil, nil, err
	}
	txs, err := w.transactions(ctx, candidates)
	if err != nil {
		return nil, nil, err
	}
	prev, err := w.deps.Engine.AggregatedHash(ctx, out.layer-1)
	if err != nil {
		return nil, nil, err
	}
	plan, err := block.Generate(block.Params{
		GasLimit: w.params.BlockGasLimit, Threshold: w.params.OptimisticFilteringThreshold,
		Strict: strict.Of(&w.params),
	}, out.layer, candidates, prev, func(id wire.TransactionID) (mempool.BlockTx, bool) {
		tx, ok := txs[id]
		return tx, ok
	})
	return plan, parts, err
}

// gather reads the proposals from the store, and fetches missing ones from peers.
func (w *Worker) gather(ctx context.Context, out output) ([]hare.Accepted, error) {
	parts, missing := w.deps.Proposals.Get(out.layer, out.proposals)
	if len(missing) == 0 {
		return parts, nil
	}
	request := contract.FetchRequest{}
	for _, id := range missing {
		request.Hashes = append(request.Hashes, wire.Pad32(id))
	}
	fetching, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	_, failure := bus.Request(fetching, w.deps.Bus, contract.Fetch(wire.HintProposal), request)
	if parts, missing = w.deps.Proposals.Get(out.layer, out.proposals); len(missing) > 0 {
		return nil, errors.Join(fmt.Errorf("%d proposals are missing, first %s", len(missing), missing[0]), failure)
	}
	return parts, nil
}

// candidates joins the proposals with their ATXs from the index. If an ATX is missing, it reads the feeds once.
func (w *Worker) candidates(ctx context.Context, layer wire.LayerID, parts []hare.Accepted) ([]block.Candidate, error) {
	epoch := w.params.Epoch(layer)
	followed := false
	out := make([]block.Candidate, 0, len(parts))
	for _, part := range parts {
		p := part.Proposal
		entry, ok := w.deps.Engine.ATX(epoch, p.AtxID)
		if !ok && !followed {
			if err := w.deps.Engine.Follow(ctx); err != nil {
				return nil, err
			}
			followed = true
			entry, ok = w.deps.Engine.ATX(epoch, p.AtxID)
		}
		if !ok {
			return nil, fmt.Errorf("ATX %s is not indexed for epoch %d", p.AtxID, epoch)
		}
		out = append(out, block.Candidate{
			ID: p.ID(), ATX: p.AtxID, Weight: entry.Weight, BaseHeight: entry.BaseHeight,
			Slots: part.Slots, Proofs: len(p.EligibilityProofs), MeshHash: p.MeshHash, Txs: p.TxIDs,
		})
	}
	return out, nil
}

// transactions reads the transactions that the candidates list, as far as they are stored with a header.
func (w *Worker) transactions(
	ctx context.Context, candidates []block.Candidate,
) (map[wire.TransactionID]mempool.BlockTx, error) {
	known := make(map[wire.TransactionID]mempool.BlockTx)
	var ids []wire.TransactionID
	seen := make(map[wire.TransactionID]bool)
	for i := range candidates {
		for _, id := range candidates[i].Txs {
			if !seen[id] {
				seen[id] = true
				ids = append(ids, id)
			}
		}
	}
	if len(ids) == 0 {
		return known, nil
	}
	rows, err := w.deps.DB.TransactionsByID(ctx, ids)
	if err != nil {
		return nil, err
	}
	for i := range rows {
		if r := &rows[i]; r.Header != nil {
			known[r.ID] = mempool.BlockTx{
				Tx: mempool.Tx{ID: r.ID, Header: *r.Header, Received: r.Received}, Applied: r.Result != nil,
			}
		}
	}
	return known, nil
}
