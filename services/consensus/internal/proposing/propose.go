package proposing

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// maxParallelSelects limits parallel requests for transactions.
const maxParallelSelects = 8

// maxParallelAccepts limits parallel validations of local proposals, which share their transactions.
const maxParallelAccepts = 64

// pendingProposal is a proposal that is being built.
type pendingProposal struct {
	member   *member
	build    *proposal.Build
	body     []byte // the bytes to sign next
	proposal *wire.Proposal
	raw      []byte // the proposal, encoded
	refused  bool   // by the guard
}

// propose makes the proposals of members with slots in the layer.
func (b *Builder) propose(ctx context.Context, e *epoch, layer wire.LayerID, due []*member) (int, error) {
	began := b.deps.Now()
	opinion, meshHash, err := b.deps.Node.Opinion(ctx, layer)
	if err != nil {
		return 0, err
	}
	if due, err = b.reserve(ctx, layer, due); err != nil || len(due) == 0 {
		return 0, err
	}
	txs := b.transactions(ctx, layer, due)
	byHolder := make(map[string][]*pendingProposal)
	for i, m := range due {
		draft := proposal.Draft{
			Layer: layer, Atx: m.atx, Smesher: m.node, Opinion: *opinion,
			Slots: m.schedule[layer], Txs: txs[i], MeshHash: meshHash,
		}
		draft.Opinion.Hash = b.strict.BindProofs(layer, opinion.Hash, len(draft.Slots))
		if wire.IsZero(m.reference) {
			draft.Epoch = &wire.EpochData{ActiveSetHash: e.set.Hash, Beacon: m.beacon, EligibilityCount: m.slots}
		} else {
			draft.Reference = m.reference
		}
		w := &pendingProposal{member: m, build: proposal.NewBuild(draft)}
		w.body = w.build.BallotBytes()
		holder := b.deps.Signer.Holder(m.node)
		byHolder[holder] = append(byHolder[holder], w)
	}
	var holders actor.Group
	var published atomic.Int64
	for _, proposals := range byHolder {
		holders.Go(func() error {
			n, err := b.signAndPublish(ctx, layer, proposals)
			published.Add(int64(n))
			return err
		})
	}
	err = holders.Wait()
	if published.Load() > 0 {
		b.deps.Metrics.build.Observe(b.deps.Now().Sub(began).Seconds())
	}
	return int(published.Load()), err
}

// signAndPublish signs and publishes the proposals of one holder, so that none waits for a frozen one.
func (b *Builder) signAndPublish(ctx context.Context, layer wire.LayerID, due []*pendingProposal) (int, error) {
	// The rest of the time until the preround is for gossip.
	latest := b.clock.Start(layer).Add(b.params.Preround(layer) * 4 / 5)
	until := time.Now().Add(latest.Sub(b.deps.Now())) // the same moment on the machine's clock
	proposals := b.sign(ctx, until, signing.Ballot, due,
		func(w *pendingProposal, sig wire.EdSignature) { w.body = w.build.SignBallot(sig) })
	couldBeSigned := func(w *pendingProposal) bool { return !w.refused }
	if !slices.ContainsFunc(due, couldBeSigned) { // all listen or are halted, which is no failure of consensus
		return 0, nil
	}
	proposals = b.sign(ctx, until, signing.Proposal, proposals,
		func(w *pendingProposal, sig wire.EdSignature) { w.proposal = w.build.Sign(sig) })
	if len(proposals) == 0 {
		return 0, fmt.Errorf("%w, of %d", ErrNotSigned, len(due))
	}
	if proposals = b.accept(ctx, proposals); len(proposals) == 0 {
		return 0, errors.New("this node accepted none of its proposals")
	}
	if err := b.publish(ctx, layer, proposals); err != nil {
		return 0, err
	}
	b.recordPublished(layer, len(proposals))
	return len(proposals), nil
}

// reserve records that the members' ballots for the layer are about to be signed, and returns those
// for which no process has done so before. The guard would refuse a second ballot, and raise an alarm.
func (b *Builder) reserve(ctx context.Context, layer wire.LayerID, due []*member) ([]*member, error) {
	var fresh map[wire.NodeID]bool
	err := b.deps.DB.Write(ctx, func(tx db.Queries) (err error) {
		fresh, err = tx.MarkBuilt(ctx, layer, slicesx.Map(due, func(m **member) wire.NodeID { return (*m).node }))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reserve layer %d: %w", layer, err)
	}
	return slices.DeleteFunc(due, func(m *member) bool { return !fresh[m.node] }), nil
}

// signPause is the pause before signatures are requested again.
const signPause = 500 * time.Millisecond

// sign requests all signatures in one batch, and returns the proposals that were signed. If it gets neither a signature
// nor a refusal, the holder may soon have a successor, so it retries until a time.
func (b *Builder) sign(
	ctx context.Context, until time.Time, domain signing.Domain, proposals []*pendingProposal,
	apply func(*pendingProposal, wire.EdSignature),
) []*pendingProposal {
	if len(proposals) == 0 {
		return nil
	}
	items := make([]contract.SignItem, len(proposals))
	for i, w := range proposals {
		items[i] = contract.SignItem{NodeID: w.member.node, Domain: uint8(domain), Body: w.body}
	}
	decided := func(r contract.SignResult) bool {
		return r.Outcome == contract.Signed || r.Outcome == contract.SignRefused
	}
	results := b.deps.Signer.Sign(ctx, items)
	for !slices.ContainsFunc(results, decided) && time.Until(until) > signPause {
		if actor.Sleep(ctx, signPause) != nil {
			break
		}
		results = b.deps.Signer.Sign(ctx, items)
	}
	var signed []*pendingProposal
	for i, r := range results {
		if r.Outcome != contract.Signed {
			b.deps.Log.Warn("proposal not signed", "domain", domain, telemetry.KeySmesher, proposals[i].member.node,
				"outcome", r.Outcome, telemetry.KeyReason, r.Reason)
			b.deps.Metrics.unsigned.WithLabelValues(domain.String()).Inc()
			proposals[i].refused = r.Outcome == contract.SignRefused
			continue
		}
		apply(proposals[i], r.Signature)
		signed = append(signed, proposals[i])
	}
	return signed
}

// acceptLimit limits the validation of a layer's local proposals.
const acceptLimit = 10 * time.Second

// accept returns the proposals that this node accepted.
func (b *Builder) accept(ctx context.Context, proposals []*pendingProposal) []*pendingProposal {
	ctx, cancel := context.WithTimeout(ctx, acceptLimit)
	defer cancel()
	accepted := make([]bool, len(proposals))
	var group actor.Group
	group.SetLimit(maxParallelAccepts)
	for i, w := range proposals {
		group.Spawn(func() {
			err := b.acceptOne(ctx, w)
			accepted[i] = err == nil
			if err != nil {
				b.deps.Log.Error("local proposal invalid", telemetry.KeySmesher, w.member.node, telemetry.KeyErr, err)
				b.deps.Metrics.invalid.Inc()
				const invalid = "This node's proposals failed its own validation"
				health.Of(b.deps.Log).Event(health.Finding{Code: health.VotesRefused, Subject: invalid, Err: err})
			}
		})
	}
	group.Join()
	var out []*pendingProposal
	for i, w := range proposals {
		if accepted[i] {
			out = append(out, w)
		}
	}
	return out
}

// acceptOne has this node validate and store a local proposal. It retries while dependencies of the proposal are
// missing or a service is unavailable. After a crash the proposal may be known.
func (b *Builder) acceptOne(ctx context.Context, w *pendingProposal) (err error) {
	if w.raw, err = codec.Encode(w.proposal); err != nil {
		return fmt.Errorf("encode proposal: %w", err)
	}
	for {
		r, err := b.deps.Accept(ctx, w.raw)
		switch {
		case err != nil: // a service is unavailable
		case r.Action == validation.Accept || r.Rule == string(proposal.RuleKnown):
			return nil
		case len(r.Missing) == 0:
			return fmt.Errorf("%s: %s %s", r.Action, r.Rule, r.Detail)
		default:
			err = fmt.Errorf("%d objects are missing", len(r.Missing))
		}
		if actor.Sleep(ctx, 250*time.Millisecond) != nil {
			return err
		}
	}
}

// publish passes proposals to gossip, and then stores their events.
func (b *Builder) publish(ctx context.Context, layer wire.LayerID, proposals []*pendingProposal) error {
	b.deps.Publish(slicesx.Map(proposals, func(w **pendingProposal) []byte { return (*w).raw }))
	var created []contract.Outgoing
	for _, w := range proposals {
		id := w.proposal.ID()
		event, err := events.New(contract.ConsensusService, b.deps.Now(), id.String()+"-created", &events.Proposal{
			Status: events.ProposalCreated, ID: id, Node: w.proposal.SmesherID, Layer: layer, Body: w.raw,
		})
		if err != nil {
			return err
		}
		created = append(created, event)
	}
	if err := b.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.Emit(ctx, created...) }); err != nil {
		return fmt.Errorf("store the events of the proposals of layer %d: %w", layer, err)
	}
	return nil
}

// transactions selects the transactions of each proposal. While each of them can list the
// whole mempool, one request is enough; if a request fails the proposal has none.
func (b *Builder) transactions(ctx context.Context, layer wire.LayerID, due []*member) [][]wire.TransactionID {
	ctx, cancel := context.WithTimeout(ctx, max(b.params.Preround(layer)/3, time.Second))
	defer cancel()
	out := make([][]wire.TransactionID, len(due))
	count := func(m *member) uint32 { return uint32(len(m.schedule[layer]) * b.params.TxsPerProposal) }
	least := count(due[0])
	for _, m := range due {
		least = min(least, count(m))
	}
	// Ask for one more than the smallest proposal can list. If fewer come, they are the whole mempool.
	all, err := b.deps.Select(ctx, contract.SelectRequest{
		Layer: layer, Count: least + 1, Seed: b.seed(layer, due[0].node),
	})
	if err != nil {
		b.deps.Log.Warn("selecting transactions failed; proposals have none", telemetry.KeyLayer, layer,
			telemetry.KeyErr, err)
		return out
	}
	if uint32(len(all.Transactions)) <= least {
		for i := range out {
			out[i] = all.Transactions
		}
		return out
	}
	var group actor.Group
	group.SetLimit(maxParallelSelects)
	for i, m := range due {
		group.Spawn(func() {
			reply, err := b.deps.Select(ctx, contract.SelectRequest{
				Layer: layer, Count: count(m), Seed: b.seed(layer, m.node),
			})
			if err != nil {
				b.deps.Log.Warn("selecting transactions failed; proposal has none", telemetry.KeySmesher, m.node,
					telemetry.KeyErr, err)
				return
			}
			out[i] = reply.Transactions
		})
	}
	group.Join()
	return out
}

// seed makes identities select different transactions, and the same ones in a repeat.
func (b *Builder) seed(layer wire.LayerID, node wire.NodeID) [32]byte {
	var number [4]byte
	binary.LittleEndian.PutUint32(number[:], uint32(layer))
	return wire.Sum(node[:], number[:])
}

func (b *Builder) recordPublished(layer wire.LayerID, n int) {
	after := b.deps.Now().Sub(b.clock.Start(layer))
	b.deps.Metrics.built.Add(float64(n))
	b.deps.Metrics.delay.Observe(after.Seconds())
	if after > b.params.Preround(layer) {
		b.deps.Metrics.late.Add(float64(n))
		if n > 0 {
			health.Of(b.deps.Log).Event(health.Finding{Code: health.Overloaded, Subject: "Proposals were late"})
		}
	}
}
