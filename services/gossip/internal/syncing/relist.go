package syncing

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// refusalsUntilPruned is how often the witnesses refuse an older epoch, before they are assumed to have pruned it. A
// peer that is busy refuses too.
const refusalsUntilPruned = 3

// lastSettledEpoch returns the epoch two before that of a layer, or at least epoch 0. No more of its ATXs are expected.
func (s *Syncer) lastSettledEpoch(layer wire.LayerID) wire.EpochID {
	const openEpochs = 2 // the epoch of the layer, and the one before
	return max(s.cfg.Network.Epoch(layer), openEpochs) - openEpochs
}

// witnessedEpochs returns the epochs that no witness must list any more. A database that has never synced is empty, or
// comes from a snapshot. So the first call records the epochs that it has come with.
func (s *Syncer) witnessedEpochs(ctx context.Context) ([]wire.EpochID, error) {
	if recorded, err := s.deps.Witnesses.Epochs(ctx); len(recorded) > 0 || err != nil {
		return recorded, err
	}
	s.mu.Lock()
	processed := s.processed
	s.mu.Unlock()
	if err := s.deps.Witnesses.RecordEpochs(ctx, 0, s.lastSettledEpoch(processed)); err != nil {
		return nil, err
	}
	return s.deps.Witnesses.Epochs(ctx)
}

// relistOlderEpochs has witnesses list the unwitnessed epochs before those of the survey. Stale peers may have
// completed them, and the last ATX of an identity can be in any of them. It begins with the newest, because peers prune
// from the oldest on.
func (v *survey) relistOlderEpochs(ctx context.Context) error {
	witnessed, err := v.witnessedEpochs(ctx)
	if err != nil {
		return err
	}
	older := &survey{
		Syncer: v.Syncer, onlyWitnesses: true, isRelisting: true, gapsBefore: v.gapsBefore, began: v.began,
		witnesses: v.witnesses, useless: make(map[peer.ID]bool),
	}
	for publish := v.epochs.first - 1; publish >= v.firstEpoch(); publish-- { // both are at least 1
		if slices.Contains(witnessed, publish) {
			continue
		}
		if err := older.relist(ctx, publish); err != nil {
			return err
		}
		if err := v.deps.Witnesses.RecordEpochs(ctx, publish, publish); err != nil {
			return err
		}
	}
	return nil
}

// relist returns nil when a witness has delivered an epoch, however long that takes. It fails as soon as the node has
// missed gossip.
func (v *survey) relist(ctx context.Context, publish wire.EpochID) error {
	// While lacksOlderEpoch is set, no new survey is due. So it must not outlast the attempts at this epoch.
	defer v.update(func() { v.lacksOlderEpoch = false })
	v.startLists(publish, publish)
	for refusals := 0; ; {
		v.wasRefused = false
		if err := v.askUntil(ctx, v.shouldEnd); err != nil {
			return err
		}
		if v.hasWitness {
			break
		}
		if v.wasRefused {
			refusals++
		}
		pause := v.cfg.Interval
		if refusals >= refusalsUntilPruned {
			v.reportPruned(publish)
			pause = v.cfg.Network.LayerDuration / 4 // much less than the time for which a stale peer counts as lagging
		}
		clear(v.useless)
		if err := v.sleepUnlessInterrupted(ctx, pause); err != nil {
			return err
		}
	}
	for id := range v.open { // a peer that stalls delays one epoch, and not each
		v.useless[id] = true
	}
	return nil
}

// reportPruned puts into the status that the evidence cannot exist.
func (v *survey) reportPruned(publish wire.EpochID) {
	isNew := false
	v.update(func() {
		isNew = !v.lacksOlderEpoch
		v.lacksOlderEpoch = v.gapsBefore == v.gaps
	})
	if isNew {
		v.deps.Log.Warn("no witness has this epoch; restored identities wait for one", telemetry.KeyEpoch, publish)
	}
}

// sleepUnlessInterrupted ends early when the node has missed gossip.
func (v *survey) sleepUnlessInterrupted(ctx context.Context, pause time.Duration) error {
	end := time.Now().Add(pause)
	for time.Now().Before(end) && !v.isInterrupted() {
		if err := actor.Sleep(ctx, v.pollPause()); err != nil {
			return err
		}
	}
	return nil
}
