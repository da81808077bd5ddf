package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// restore rebuilds the state from the database.
func (e *Engine) restore(ctx context.Context) error {
	stored, err := e.rebuild(ctx)
	if err != nil {
		return err
	}
	if err := e.openBeacons(stored.beacons); err != nil {
		return err
	}
	weights, err := e.deps.DB.SetWeights(ctx)
	if err != nil {
		return err
	}
	for _, w := range weights {
		e.Sets.weights.Add(w.Set, w.Weight)
	}
	e.mesh = mesh.Restore(stored.processed, stored.applied)
	e.lastBlockLayer = stored.lastBlockLayer
	if err := e.restoreFinality(ctx); err != nil {
		return err
	}
	seen := min(stored.lastBallot, e.currentLayer())
	e.lastAnnounced = seen
	if err := e.adoptInterrupted(ctx, stored); err != nil {
		return err
	}
	for epoch := e.params.Epoch(stored.start); epoch <= e.params.Epoch(seen); epoch++ {
		if err := e.reportBallots(ctx, epoch, min(seen, e.params.FirstLayer(epoch+1)-1)); err != nil {
			return err
		}
	}
	return e.reportEquivocations(ctx)
}

// reportBallots gives the stored ballots of an epoch to the beacon protocol, until its
// beacon is known: the tally is in memory only.
func (e *Engine) reportBallots(ctx context.Context, epoch wire.EpochID, last wire.LayerID) error {
	digests := db.NewDigestReader(e.deps.DB)
	counted := make(map[wire.ATXID]uint32)
	for layer := e.params.FirstLayer(epoch); layer <= last; layer++ {
		if _, known := e.Beacons.Beacon(epoch); known {
			break
		}
		ballots, err := digests.Layer(ctx, layer)
		if err != nil {
			return err
		}
		if err := e.Beacons.Report(ctx, e.reportsOf(epoch, ballots, counted)...); err != nil {
			return fmt.Errorf("report ballots of layer %d: %w", layer, err)
		}
	}
	return nil
}

// reportsOf returns the beacons that ballots vote for, and adds their proofs to counted. It counts no more proofs for
// an ATX than an honest identity has in the epoch. A ballot that arrived before its epoch may claim any number, and
// would decide the beacon alone.
func (e *Engine) reportsOf(
	epoch wire.EpochID, ballots []tortoise.Ballot, counted map[wire.ATXID]uint32,
) (out []beacons.Report) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	for i := range ballots {
		b := &ballots[i]
		ref, ok := e.tortoise.Reference(b.ID)
		atx := e.index.Epoch(epoch).Get(&b.ATX)
		if !ok || atx == nil || !e.mayVoteOnBeacon(ref.Layer, atx.NodeID, b.ATX, ref.Slots) {
			continue
		}
		slots := e.honestSlots(epoch, atx.Weight)
		slotsLeft := slots - min(slots, counted[b.ATX])
		proofs := min(uint32(b.Proofs), slotsLeft)
		counted[b.ATX] += proofs
		out = append(out, beacons.Report{Epoch: epoch, BallotReport: beacon.BallotReport{
			Ballot: b.ID,
			Beacon: ref.Beacon,
			Proofs: proofs,
			Per:    beacon.EligibilityWeight(atx.Weight, ref.Slots),
			Quorum: e.beaconQuorum(epoch),
		}})
	}
	return out
}

// reportEquivocations submits proofs of equivocations that activation does not know:
// those whose ballots were stored right before a crash.
func (e *Engine) reportEquivocations(ctx context.Context) error {
	proofs, err := e.deps.DB.Equivocations(ctx)
	for _, proof := range proofs {
		if !e.IsMalicious(proof.Data.MaliciousID()) {
			e.submitProof(ctx, proof)
		}
	}
	return err
}
