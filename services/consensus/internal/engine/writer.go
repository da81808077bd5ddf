package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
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
	p := &w.params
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
	*core
	sets    *ActiveSets
	beacons *beacons.Service
	// seen is the highest layer with ballots of which an event was published. The lock guards it and unservable.
	seen wire.LayerID
	// unservable has the ballots that a new node cannot validate, with the epoch from which on it can.
	unservable recent[wire.EpochID]

	queue chan submission
	ended chan struct{}
}

func newWriter(c *core, sets *ActiveSets, beacons *beacons.Service, seen wire.LayerID) *writer {
	return &writer{
		core: c, sets: sets, beacons: beacons, seen: seen, unservable: newRecent[wire.EpochID](maxUnservable),
		queue: make(chan submission, writeBatch), ended: make(chan struct{}),
	}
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
		all = append(all, s)
		size = size + len(s.entries)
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
	var retained map[wire.Hash32]uint64
	err := w.deps.DB.Write(ctx, func(tx db.Queries) (err error) {
		if retained, err = w.storeTx(ctx, tx, batch); err != nil {
			return err
		}
		return w.emitTx(ctx, tx, w.newLayers(batch)...)
	})
	if err != nil {
		return err
	}
	for hash, weight := range retained {
		w.sets.weights.Add(hash, weight)
	}
	reports := make([]beacons.Report, 0, len(batch))
	for _, en := range batch {
		// Known ballots too: an earlier commit may have succeeded without a reply.
		en.err = w.count(ctx, en)
		// Before an epoch only a liar has ballots, with any number of slots, and so would decide the beacon.
		if en.err == nil && w.params.Epoch(en.row.Decoded.Layer) <= w.params.Epoch(w.current()) {
			reports = append(reports,
				beacons.Report{Epoch: w.params.Epoch(en.row.Decoded.Layer), BallotReport: beacon.BallotReport{
					Ballot: en.valid.ID,
					Beacon: en.valid.Beacon, Proofs: uint32(len(en.valid.Ballot.EligibilityProofs)),
					Per: beacon.EligibilityWeight(en.valid.ATX.Weight, en.valid.Slots),
				}})
		}
	}
	return w.beacons.Report(ctx, reports...)
}

// storeTx inserts the batch and finds the equivocations in it (spec 06 §7.7). One proof
// is enough: further ballots of the identity are stored without. It returns what retainTx does.
func (w *writer) storeTx(ctx context.Context, tx db.Queries, batch []*entry) (map[wire.Hash32]uint64, error) {
	rows := make([]db.Ballot, len(batch))
	for i, en := range batch {
		en.proof = nil
		en.known = false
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
			en.proof = equivocation(other, b)
			malicious[b.SmesherID] = true
			if err := tx.InsertEquivocation(ctx, en.proof); err != nil {
				return nil, err
			}
		}
	}
	retained, err := w.retainTx(ctx, tx, batch)
	if err != nil {
		return nil, err
	}
	return retained, tx.InsertBallots(ctx, rows)
}

// malicious returns the authors of ballots that are known to be malicious.
func (w *writer) malicious(rows []db.Ballot) map[wire.NodeID]bool {
	out := make(map[wire.NodeID]bool)
	w.mu.RLock()
	defer w.mu.RUnlock()
	for i := range rows {
		if node := rows[i].Decoded.SmesherID; w.index.Malicious(node) {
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

// errSetEvicted is that newer sets have replaced that of a ballot since it was weighed.
var errSetEvicted = errors.New("the active set was evicted")

// retainTx retains the sets of ballots that are about to be stored, and returns the weights that these have found.
// Peers cannot validate a ballot without its set, and hare's committee may depend on it.
func (w *writer) retainTx(ctx context.Context, tx db.Queries, batch []*entry) (map[wire.Hash32]uint64, error) {
	var hashes []wire.Hash32
	var last wire.LayerID
	weights := make(map[wire.Hash32]uint64)
	for _, en := range batch {
		if b := en.row.Decoded; b.EpochData != nil {
			hashes = append(hashes, b.EpochData.ActiveSetHash)
			last = max(last, b.Layer)
			if en.setWeight != nil {
				weights[b.EpochData.ActiveSetHash] = *en.setWeight
			}
		}
	}
	absent, err := tx.RetainActiveSets(ctx, hashes, w.params.Epoch(last))
	for _, en := range batch {
		data := en.row.Decoded.EpochData
		en.setAbsent = data != nil && slices.Contains(absent, data.ActiveSetHash)
		if en.setAbsent && en.setWeight != nil {
			return nil, errSetEvicted
		}
	}
	for hash, weight := range weights {
		if err == nil {
			err = tx.InsertSetWeight(ctx, db.SetWeight{Set: hash, Weight: weight})
		}
	}
	return weights, err
}

// markUnservable records a ballot that names a pruned set, or depends on one that does. Only nodes that remember the
// set's weight accept it, until the set is no longer required (spec 06 §7.3). The lock is held.
func (w *writer) markUnservable(en *entry) {
	b := en.row.Decoded
	until := max(peek(w.unservable, wire.Pad32(b.Votes.Base)), peek(w.unservable, wire.Pad32(b.RefBallot)))
	if en.setAbsent {
		until = max(until, w.params.Epoch(b.Layer)+2)
	}
	if until > w.params.Epoch(w.current()) {
		w.unservable.Add(wire.Pad32(en.row.ID), until)
	}
}

// newLayers returns an event for each ballot of a higher layer than all before it.
func (w *writer) newLayers(batch []*entry) (out []events.Body) {
	w.mu.RLock()
	seen := w.seen
	w.mu.RUnlock()
	for _, en := range batch {
		if en.row.Decoded.Layer > seen && en.row.Decoded.Layer <= w.current() {
			seen = en.row.Decoded.Layer
			out = append(out, &events.LayerUpdate{Layer: seen, Status: events.LayerSeen})
		}
	}
	return out
}

// count gives a stored ballot to the tortoise.
func (w *writer) count(ctx context.Context, en *entry) (err error) {
	malicious := en.proof != nil
	if malicious {
		w.submitProof(ctx, en.proof)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if layer := en.row.Decoded.Layer; layer <= w.current() {
		w.seen = max(w.seen, layer)
	}
	w.markUnservable(en)
	if en.decoded == nil {
		en.decoded, err = w.tortoise.Decode(new(tortoise.BallotOf(en.valid.Ballot)))
	}
	if malicious {
		w.index.SetMalicious(en.row.Decoded.SmesherID)
		w.tortoise.OnMalfeasance(en.row.Decoded.SmesherID)
	}
	if err == nil {
		err = w.tortoise.Store(en.decoded, malicious)
	}
	if errors.Is(err, &tortoise.RuleError{Rule: tortoise.RuleBallotExists}) {
		en.known = true
	} else if err != nil {
		return fmt.Errorf("count ballot %s: %w", en.row.ID, err)
	}
	return nil
}
