package engine

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/finality"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// votersPerLayer limits how many voters are written for a layer on average. A large Watch is stored only now and then,
// and reads the layers since again after a start.
const votersPerLayer = 1000

// silence is the Watch of the voters, with what the database has of it.
type silence struct {
	watch *finality.Watch
	// storedAt is the last layer that the stored Watch has observed.
	storedAt    wire.LayerID
	storedSince wire.LayerID
}

// restoreFinality reads the final layer and the voters. It needs the tortoise and the mesh.
func (e *Engine) restoreFinality(ctx context.Context) error {
	row, err := e.deps.DB.Finality(ctx)
	if err != nil {
		return err
	}
	e.final = max(row.Final, e.genesis)
	e.lastVerified = e.tortoise.Verified()
	e.evictedAtStart = e.tortoise.Status().Evicted
	e.silence = silence{watch: e.newWatch(e.evictedAtStart), storedSince: row.SilentSince}
	if row.Voters == nil {
		return nil
	}
	stored, err := finality.Decode(e.params.LayersPerEpoch, row.Voters)
	if err != nil {
		return err
	}
	if wasRewound := stored.Observed() > e.mesh.Processed(); !wasRewound {
		e.silence.watch = stored
		e.silence.storedAt = stored.Observed()
	}
	return nil
}

func (e *Engine) newWatch(after wire.LayerID) *finality.Watch {
	return finality.New(e.params.LayersPerEpoch, e.deps.Seed, max(after, e.genesis))
}

// observeVoters reads the ballots of the processed layers, before applying them lets the tortoise evict any. The caller
// holds processing.
func (e *Engine) observeVoters() {
	if e.deps.Standalone { // one node cannot be partitioned
		return
	}
	e.silence.watch.Observe(recentVotes{e}, e.TortoiseStatus().Evicted, wire.LayerID(e.processed.Load()))
}

// nextFinal is the definition of the final layer: the tortoise has verified it, the state has applied its result, and
// no third of the weight was silent then. The tortoise may take back that it has verified a layer, for example when the
// weight grows. The layer stays final unless it is reverted.
func (e *Engine) nextFinal(watch *finality.Watch) wire.LayerID {
	e.mu.RLock()
	defer e.mu.RUnlock()
	counting := e.tortoise.Status()
	last := min(counting.Verified, e.mesh.InState())
	if counting.Pending > 0 {
		last = min(last, counting.Pending-1)
	}
	if watch.Holds() {
		last = min(last, counting.Evicted)
	}
	return max(e.final, last)
}

// commitFinal stores the final layer and a Watch in one transaction with other writes, and then adopts both. The caller
// holds processing.
func (e *Engine) commitFinal(ctx context.Context, watch *finality.Watch, also func(db.Queries) error) error {
	row := db.Finality{Final: e.nextFinal(watch)}
	row.SilentSince, row.SilentShare = watch.Waiting()
	next := silence{watch: watch, storedAt: e.silence.storedAt, storedSince: row.SilentSince}
	isOld := int(watch.Observed())-int(next.storedAt) > watch.Voters()/votersPerLayer
	if isOld || row.SilentSince != e.silence.storedSince {
		row.Voters = watch.Encode()
		next.storedAt = watch.Observed()
	}
	announcements := e.finalEvents(row.Final)
	err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
		if err := also(tx); err != nil {
			return err
		}
		if err := tx.SetFinality(ctx, row); err != nil {
			return err
		}
		return e.emitTx(ctx, tx, announcements...)
	})
	if err != nil {
		return err
	}
	e.logSilence(&row)
	e.silence = next
	e.mu.Lock()
	defer e.mu.Unlock()
	e.final = row.Final
	return nil
}

// finalEvents returns an event for each layer that becomes final, apart from the old history of a snapshot.
func (e *Engine) finalEvents(final wire.LayerID) (out []events.Body) {
	for layer := max(e.Status().Final, e.evictedAtStart) + 1; layer <= final; layer++ {
		out = append(out, &events.LayerUpdate{Layer: layer, Status: events.LayerApplied})
	}
	return out
}

func (e *Engine) logSilence(row *db.Finality) {
	switch {
	case row.SilentSince == e.silence.storedSince:
	case row.SilentSince > 0:
		e.deps.Log.Warn("finality waits for silent weight", telemetry.KeyLayer, row.SilentSince,
			"share", row.SilentShare, "final", row.Final)
	default:
		e.deps.Log.Info("finality no longer waits", "final", row.Final)
	}
}

// ConfirmDeparture ends the wait that began in a layer, by forgetting who has voted so far.
func (e *Engine) ConfirmDeparture(ctx context.Context, r contract.DepartureRequest) (contract.None, error) {
	e.processing.Lock()
	defer e.processing.Unlock()
	since, _ := e.silence.watch.Waiting()
	if since == 0 || since != r.Since {
		return contract.None{}, bus.Errorf(bus.Conflict,
			"finality is not waiting for weight that fell silent in layer %d; check the status again", r.Since)
	}
	watch := e.newWatch(e.silence.watch.Observed())
	return contract.None{}, e.commitFinal(ctx, watch, func(db.Queries) error { return nil })
}

// recentVotes implements finality.Network. It holds the engine's lock for one call at a time.
type recentVotes struct{ engine *Engine }

// Ballots implements finality.Network.
func (r recentVotes) Ballots(layer wire.LayerID, onlyAgreeing bool) (ballots []finality.Ballot) {
	e := r.engine
	e.mu.RLock()
	defer e.mu.RUnlock()
	voters := e.tortoise.Voters
	if onlyAgreeing {
		voters = e.tortoise.AgreeingVoters
	}
	epoch := e.params.Epoch(layer)
	for _, voter := range voters(layer) {
		atx, known := tortoiseIndex{e.index.Cache}.ATX(epoch, voter.ATX)
		if !known {
			continue
		}
		// The ballot of an identity that declares too few slots would otherwise stand for too much weight.
		slots := max(voter.Slots, e.honestSlots(epoch, atx.Weight))
		ballots = append(ballots,
			finality.Ballot{Node: atx.Node, Weight: atx.Weight, Slots: slots, Proofs: voter.Proofs})
	}
	return ballots
}

// Slots implements finality.Network.
func (r recentVotes) Slots(epoch wire.EpochID, node wire.NodeID) (slots uint32, isMalicious bool) {
	e := r.engine
	e.mu.RLock()
	defer e.mu.RUnlock()
	if atx := e.index.Epoch(epoch).First(node); atx != nil {
		slots = e.honestSlots(epoch, atx.Weight)
	}
	return slots, e.index.Malicious(node)
}

// Size implements finality.Network.
func (r recentVotes) Size(epoch wire.EpochID) (atxs int, weight uint64) {
	r.engine.mu.RLock()
	defer r.engine.mu.RUnlock()
	all := r.engine.index.Epoch(epoch)
	return all.View().Len(), all.Weight()
}
