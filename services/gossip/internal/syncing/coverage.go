package syncing

import (
	"context"

	"github.com/smeshery/smeshery/pkg/wire"
)

// coverage is what the surveys have shown since the last gap.
type coverage uint8

const (
	// coverageNone: the node may lack ATXs of the last two epochs.
	coverageNone coverage = iota
	// coverageListed: peers have listed these epochs.
	coverageListed
	// coveragePruned: a witness was among them, but the witnesses refuse an older epoch.
	coveragePruned
	// coverageWitnessed: witnesses have listed all epochs.
	coverageWitnessed
)

// recordGap records that the node may have missed ATXs. The caller holds the lock.
func (s *Syncer) recordGap() {
	s.coverage = coverageNone
	s.gaps++
}

// retract takes back a statement about witnesses, if the coverage makes it. The caller holds the lock.
func (s *Syncer) retract(outdated coverage) {
	if s.coverage == outdated {
		s.coverage = coverageListed
	}
}

func (s *Syncer) currentEpoch() wire.EpochID { return s.cfg.Network.Epoch(s.current()) }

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
