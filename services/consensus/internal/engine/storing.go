package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// storeBallots stores a batch, and then gives it to the tortoise and to the beacon protocol. Only the writer calls it.
func (e *Engine) storeBallots(ctx context.Context, batch []*pendingBallot) error {
	rows := make([]db.Ballot, len(batch))
	for i, pending := range batch {
		rows[i] = pending.row
	}
	var setWeights map[wire.Hash32]uint64
	err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
		sameSlots, err := tx.BallotsOfSlots(ctx, rows)
		if err != nil {
			return err
		}
		if err := e.findEquivocationsTx(ctx, tx, batch, sameSlots); err != nil {
			return err
		}
		if setWeights, err = e.keepSetsTx(ctx, tx, batch); err != nil {
			return err
		}
		if err := tx.InsertBallots(ctx, rows); err != nil {
			return err
		}
		return e.emitTx(ctx, tx, e.newLayerEvents(batch)...)
	})
	if err != nil {
		return err
	}
	for hash, weight := range setWeights {
		e.Sets.weights.Add(hash, weight)
	}
	return e.countBallots(ctx, batch)
}

// countBallots gives stored ballots to the tortoise and to the beacon protocol. That includes known ballots, because an
// earlier commit may have succeeded without a reply.
func (e *Engine) countBallots(ctx context.Context, batch []*pendingBallot) error {
	reports := make([]beacons.Report, 0, len(batch))
	for _, pending := range batch {
		pending.err = e.countBallot(ctx, pending)
		if pending.err != nil {
			continue
		}
		if report, ok := e.beaconReport(pending.valid); ok {
			reports = append(reports, report)
		}
	}
	return e.Beacons.Report(ctx, reports...)
}

// beaconReport returns the vote of a counted ballot on the beacon of its epoch; false if it has none.
func (e *Engine) beaconReport(valid *proposal.Valid) (beacons.Report, bool) {
	b := valid.Ballot
	report := beacons.Report{Epoch: e.params.Epoch(b.Layer), BallotReport: beacon.BallotReport{
		Ballot: valid.ID,
		Beacon: valid.Beacon,
		Proofs: uint32(len(b.EligibilityProofs)),
		Per:    beacon.EligibilityWeight(valid.ATX.Weight, valid.Slots),
	}}
	// Before an epoch only a liar has ballots, with any number of slots, and so would decide the beacon.
	isEarly := report.Epoch > e.params.Epoch(e.currentLayer())
	e.mu.RLock()
	defer e.mu.RUnlock()
	report.Quorum = e.beaconQuorum(report.Epoch)
	return report, !isEarly && e.mayVoteOnBeacon(b.Layer, b.SmesherID, b.AtxID, valid.Slots)
}

// findEquivocationsTx compares each ballot with the stored or earlier ballot of its slot. The same ballot is marked as
// known, and a different one gets a proof, which is stored (spec 06 §7.7). One proof is enough for an identity.
func (e *Engine) findEquivocationsTx(
	ctx context.Context, tx db.Queries, batch []*pendingBallot, stored []*wire.Ballot,
) error {
	malicious := e.maliciousAuthors(batch)
	bySlot := make(map[slot]*wire.Ballot, len(stored)+len(batch))
	for _, ballot := range stored {
		bySlot[slotOf(ballot)] = ballot
	}
	for _, pending := range batch {
		// A transaction that was rolled back may have set these.
		pending.proof = nil
		pending.known = false

		ballot := pending.row.Decoded
		other := bySlot[slotOf(ballot)]
		switch {
		case other == nil:
			bySlot[slotOf(ballot)] = ballot
		case other.ID() == pending.row.ID:
			pending.known = true
		case !malicious[ballot.SmesherID]:
			pending.proof = equivocation(other, ballot)
			malicious[ballot.SmesherID] = true
			if err := tx.InsertEquivocation(ctx, pending.proof); err != nil {
				return err
			}
		}
	}
	return nil
}

// maliciousAuthors returns the authors of ballots that are known to be malicious.
func (e *Engine) maliciousAuthors(batch []*pendingBallot) map[wire.NodeID]bool {
	out := make(map[wire.NodeID]bool)
	e.mu.RLock()
	defer e.mu.RUnlock()
	for _, pending := range batch {
		if node := pending.row.Decoded.SmesherID; e.index.Malicious(node) {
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

// errSetEvicted means that newer active sets have replaced a ballot's set since it was weighed.
var errSetEvicted = errors.New("the active set was evicted")

// keepSetsTx protects the active sets of a batch from eviction. It stores and returns the weights that the validation
// has found for them. Peers cannot validate a ballot without its set, and hare's committee may depend on it.
func (e *Engine) keepSetsTx(
	ctx context.Context, tx db.Queries, batch []*pendingBallot,
) (map[wire.Hash32]uint64, error) {
	var hashes []wire.Hash32
	var last wire.LayerID
	weights := make(map[wire.Hash32]uint64)
	for _, pending := range batch {
		if b := pending.row.Decoded; b.EpochData != nil {
			hashes = append(hashes, b.EpochData.ActiveSetHash)
			last = max(last, b.Layer)
			if pending.setWeight != nil {
				weights[b.EpochData.ActiveSetHash] = *pending.setWeight
			}
		}
	}
	absent, err := tx.RetainActiveSets(ctx, hashes, e.params.Epoch(last))
	if err != nil {
		return nil, err
	}
	for _, pending := range batch {
		data := pending.row.Decoded.EpochData
		pending.setAbsent = data != nil && slices.Contains(absent, data.ActiveSetHash)
		// The validation has weighed this set, so it was stored then, and has been evicted since.
		if pending.setAbsent && pending.setWeight != nil {
			return nil, errSetEvicted
		}
	}
	for hash, weight := range weights {
		if err := tx.InsertSetWeight(ctx, db.SetWeight{Set: hash, Weight: weight}); err != nil {
			return nil, err
		}
	}
	return weights, nil
}

// recordIfUnservable records a ballot that names a pruned set, or depends on one that does. Only nodes that remember
// the set's weight accept it, until the set is no longer required (spec 06 §7.3). The caller holds mu.
func (e *Engine) recordIfUnservable(pending *pendingBallot) {
	b := pending.row.Decoded
	until := max(peek(e.unservable, wire.Pad32(b.Votes.Base)), peek(e.unservable, wire.Pad32(b.RefBallot)))
	if pending.setAbsent {
		until = max(until, e.params.Epoch(b.Layer)+2)
	}
	if until > e.params.Epoch(e.currentLayer()) {
		e.unservable.Add(wire.Pad32(pending.row.ID), until)
	}
}

// newLayerEvents returns an event for each ballot of a higher layer than all before it.
func (e *Engine) newLayerEvents(batch []*pendingBallot) (out []events.Body) {
	e.mu.RLock()
	seen := e.lastAnnounced
	e.mu.RUnlock()
	for _, pending := range batch {
		if pending.row.Decoded.Layer > seen && pending.row.Decoded.Layer <= e.currentLayer() {
			seen = pending.row.Decoded.Layer
			out = append(out, &events.LayerUpdate{Layer: seen, Status: events.LayerSeen})
		}
	}
	return out
}

// countBallot gives a stored ballot to the tortoise. If the ballot equivocates, its identity is reported and marked as
// malicious first.
func (e *Engine) countBallot(ctx context.Context, pending *pendingBallot) error {
	ballot := pending.row.Decoded
	malicious := pending.proof != nil
	if malicious {
		e.submitProof(ctx, pending.proof)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if ballot.Layer <= e.currentLayer() {
		e.lastAnnounced = max(e.lastAnnounced, ballot.Layer)
	}
	// Local ballots avoid a base that new nodes cannot validate, so we remember which ballots those are.
	e.recordIfUnservable(pending)
	var err error
	if pending.votes == nil { // in a chain, votes can only be decoded now that the earlier ballots are counted
		pending.votes, err = e.tortoise.Decode(new(tortoise.BallotOf(pending.valid.Ballot)))
	}
	if malicious { // also if the votes could not be decoded
		e.index.SetMalicious(ballot.SmesherID)
		e.tortoise.OnMalfeasance(ballot.SmesherID)
	}
	if err == nil {
		err = e.tortoise.Store(pending.votes, malicious)
	}
	switch {
	case errors.Is(err, &tortoise.RuleError{Rule: tortoise.RuleBallotExists}):
		pending.known = true
	case err != nil:
		return fmt.Errorf("count ballot %s: %w", pending.row.ID, err)
	}
	return nil
}
