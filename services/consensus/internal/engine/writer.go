package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// writeBatch is the number of ballots from which on a transaction accepts no further callers.
const writeBatch = 512

// proposalPause is the least time between two transactions for ballots of proposals. They arrive
// one by one, and a transaction for each would cost as much as all their signatures and proofs.
// Gossip relays them that much later, so it is a small part of the time that they have: 50 ms on mainnet.
func (w *writer) proposalPause() time.Duration {
	p := &w.engine.params
	if p.Hare3.Enable {
		return p.Hare3.PreroundDelay / 500
	}
	return p.Hare4.PreroundDelay / 500
}

// errStopped is returned to callers that wait when the writer ends.
var errStopped = errors.New("consensus is stopping")

// entry is a ballot on its way into the database and the tortoise.
type entry struct {
	row   db.Ballot
	valid *proposal.Valid
	// decoded is nil if the ballot builds on others of its batch.
	decoded *tortoise.Decoded
	// setWeight is that of the ballot's set if that must be stored, and may have been evicted since it was weighed.
	setWeight *uint64
	// setAbsent is set when storing the ballot showed that its set is not stored.
	setAbsent bool
	// proof is set when storing the ballot showed an equivocation.
	proof *wire.MalfeasanceProof
	known bool
	// proposed: the ballot is part of a proposal.
	proposed bool
	// err is set if the ballot is stored and could not be counted.
	err error
}

// submission has ballots that are stored together or not at all.
type submission struct {
	entries []*entry
	done    chan error
}

// writer stores ballots: those that arrive during a transaction share the next one.
type writer struct {
	engine *Engine
	queue  chan submission
	ended  chan struct{}
}

func newWriter(e *Engine) *writer {
	return &writer{engine: e, queue: make(chan submission, writeBatch), ended: make(chan struct{})}
}

// put returns when ballots are stored and counted, in their order. After an error the entries may
// still be in use.
func (w *writer) put(ctx context.Context, entries ...*entry) error {
	if len(entries) == 0 {
		return nil
	}
	s := submission{entries, make(chan error, 1)}
	select {
	case w.queue <- s:
	case <-ctx.Done():
		return ctx.Err()
	case <-w.ended:
		return errStopped
	}
	select {
	case err := <-s.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-w.ended:
		return errStopped
	}
}

// run stores batches until ctx ends.
func (w *writer) run(ctx context.Context) error {
	defer close(w.ended)
	var last time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case first := <-w.queue:
			if first.entries[0].proposed {
				_ = actor.Sleep(ctx, w.proposalPause()-time.Since(last)) // the transaction fails if ctx has ended
			}
			last = time.Now()
			w.serve(ctx, w.gather(first))
		}
	}
}

func (w *writer) gather(first submission) []submission {
	all := []submission{first}
	for size := len(first.entries); size < writeBatch && len(w.queue) > 0; {
		s := <-w.queue
		all, size = append(all, s), size+len(s.entries)
	}
	return all
}

// serve writes submissions together, or one by one if the set of one is gone.
func (w *writer) serve(ctx context.Context, all []submission) {
	var batch []*entry
	for _, s := range all {
		batch = append(batch, s.entries...)
	}
	err := w.write(ctx, batch)
	for _, s := range all {
		if errors.Is(err, errSetEvicted) && len(all) > 1 {
			s.done <- w.write(ctx, s.entries)
		} else {
			s.done <- err
		}
	}
}

// write stores a batch, and gives it to the tortoise and to the beacon protocol.
func (w *writer) write(ctx context.Context, batch []*entry) error {
	e := w.engine
	var retained map[wire.Hash32]uint64
	err := e.deps.DB.Write(ctx, func(tx db.Queries) (err error) {
		if retained, err = w.storeTx(ctx, tx, batch); err != nil {
			return err
		}
		return e.emitTx(ctx, tx, e.newLayers(batch)...)
	})
	if err != nil {
		return err
	}
	for hash, weight := range retained {
		e.sets.retained(hash, weight)
	}
	reports := make([]beacons.Report, 0, len(batch))
	for _, en := range batch {
		// Known ballots too: an earlier commit may have succeeded without a reply.
		en.err = e.count(ctx, en)
		// Before an epoch only a liar has ballots, with any number of slots, and so would decide the beacon.
		if en.err == nil && e.params.Epoch(en.row.Decoded.Layer) <= e.params.Epoch(e.current()) {
			reports = append(reports,
				beacons.Report{Epoch: e.params.Epoch(en.row.Decoded.Layer), BallotReport: beacon.BallotReport{
					Ballot: en.valid.ID,
					Beacon: en.valid.Beacon, Proofs: uint32(len(en.valid.Ballot.EligibilityProofs)),
					Per: beacon.EligibilityWeight(en.valid.ATX.Weight, en.valid.Slots),
				}})
		}
	}
	return e.beacons.Report(ctx, reports...)
}

// newLayers returns an event for each ballot of a higher layer than all before it.
func (e *Engine) newLayers(batch []*entry) (out []events.Body) {
	e.mu.RLock()
	seen := e.seen
	e.mu.RUnlock()
	for _, en := range batch {
		if en.row.Decoded.Layer > seen && en.row.Decoded.Layer <= e.current() {
			seen = en.row.Decoded.Layer
			out = append(out, &events.LayerUpdate{Layer: seen, Status: events.LayerSeen})
		}
	}
	return out
}

// storeTx inserts the batch and finds the equivocations in it (spec 06 §7.7). One proof
// is enough: further ballots of the identity are stored without. It returns what retainTx does.
func (w *writer) storeTx(ctx context.Context, tx db.Queries, batch []*entry) (map[wire.Hash32]uint64, error) {
	rows := make([]db.Ballot, len(batch))
	for i, en := range batch {
		en.proof, en.known = nil, false
		rows[i] = en.row
	}
	stored, err := tx.BallotsOfSlots(ctx, rows)
	if err != nil {
		return nil, err
	}
	malicious := w.malicious(rows)
	seen := make(map[slot]*wire.Ballot, len(stored)+len(rows))
	for _, b := range stored {
		seen[slotOf(b)] = b
	}
	for _, en := range batch {
		b := en.row.Decoded
		other := seen[slotOf(b)]
		switch {
		case other == nil:
			seen[slotOf(b)] = b
		case other.ID() == en.row.ID:
			en.known = true
		case !malicious[b.SmesherID]:
			en.proof, malicious[b.SmesherID] = equivocation(other, b), true
			if err := tx.InsertEquivocation(ctx, en.proof); err != nil {
				return nil, err
			}
		}
	}
	retained, err := w.engine.retainTx(ctx, tx, batch)
	if err != nil {
		return nil, err
	}
	return retained, tx.InsertBallots(ctx, rows)
}

// malicious returns the authors of ballots that are known to be malicious.
func (w *writer) malicious(rows []db.Ballot) map[wire.NodeID]bool {
	out := make(map[wire.NodeID]bool)
	w.engine.mu.RLock()
	defer w.engine.mu.RUnlock()
	for i := range rows {
		if node := rows[i].Decoded.SmesherID; w.engine.index.Malicious(node) {
			out[node] = true
		}
	}
	return out
}

// slot is where an identity may have one ballot. A second ATX in an epoch is no way around that: it
// is malfeasance, too, which activation finds.
type slot struct {
	layer wire.LayerID
	atx   wire.ATXID
}

func slotOf(b *wire.Ballot) slot { return slot{b.Layer, b.AtxID} }

// equivocation returns the proof that an identity signed two ballots in a layer.
func equivocation(a, b *wire.Ballot) *wire.MalfeasanceProof {
	msg := func(x *wire.Ballot) wire.BallotProofMsg {
		return wire.BallotProofMsg{
			InnerMsg:  wire.BallotMetadata{Layer: x.Layer, MsgHash: x.Hash()},
			SmesherID: x.SmesherID, Signature: x.Signature,
		}
	}
	return &wire.MalfeasanceProof{
		Layer: b.Layer, Type: wire.MultipleBallots,
		Data: &wire.BallotProof{Messages: [2]wire.BallotProofMsg{msg(a), msg(b)}},
	}
}

// count gives a stored ballot to the tortoise.
func (e *Engine) count(ctx context.Context, en *entry) (err error) {
	malicious := en.proof != nil
	if malicious {
		e.submitProof(ctx, en.proof)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if layer := en.row.Decoded.Layer; layer <= e.current() {
		e.seen = max(e.seen, layer)
	}
	e.markUnservable(en)
	if en.decoded == nil {
		en.decoded, err = e.tortoise.Decode(new(tortoise.BallotOf(en.valid.Ballot)))
	}
	if malicious {
		e.index.SetMalicious(en.row.Decoded.SmesherID)
		e.tortoise.OnMalfeasance(en.row.Decoded.SmesherID)
	}
	if err == nil {
		err = e.tortoise.Store(en.decoded, malicious)
	}
	if errors.Is(err, &tortoise.RuleError{Rule: tortoise.RuleBallotExists}) {
		en.known = true
	} else if err != nil {
		return fmt.Errorf("count ballot %s: %w", en.row.ID, err)
	}
	return nil
}

// submitProof sends a proof to activation, which stores and publishes it. If that fails
// the next start submits it again, from its row.
func (e *Engine) submitProof(ctx context.Context, proof *wire.MalfeasanceProof) {
	r, err := bus.Request(ctx, e.deps.Bus, contract.ReportMalfeasance(), *proof)
	if err != nil || r.Action == validation.Reject {
		e.deps.Log.Error("malfeasance proof not accepted", telemetry.KeySmesher, proof.Data.MaliciousID(),
			telemetry.KeyReason, r.Rule, telemetry.KeyErr, err)
	}
}
