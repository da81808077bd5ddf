package syncing

import (
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// epochsAtOnce is the number of epochs in a round: the ATXs of small ones take longer to request than to validate.
	epochsAtOnce = 8
	// maxAsked is the number of peers after whose lists an epoch is believed to be as empty as they say.
	maxAsked = 8
)

// sources has the peers that have finished the task of a past epoch, with true for those whose list was whole.
type sources map[peer.ID]bool

func (s sources) enough() bool {
	whole := 0
	for _, ok := range s {
		if ok {
			whole++
		}
	}
	return whole >= catchup.Witnesses || len(s) >= maxAsked
}

// loadSources reads what earlier processes have completed, once.
func (s *Syncer) loadSources(ctx context.Context) error {
	if s.epoch != 0 {
		return nil
	}
	recorded, err := s.deps.Epochs.Sources(ctx)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.epoch = s.firstEpoch()
	for publish, ids := range recorded {
		s.epoch, s.sources[publish] = max(s.epoch, publish+1), make(sources)
		for _, id := range ids {
			s.sources[publish][id] = true
		}
	}
	return nil
}

func (s *Syncer) firstEpoch() wire.EpochID {
	return max(s.cfg.Network.Epoch(s.cfg.Network.EffectiveGenesis()), 1)
}

// recordSource records that the node has all ATXs that a peer lists for a past epoch.
func (s *Syncer) recordSource(ctx context.Context, publish wire.EpochID, from peer.ID, whole bool) {
	s.mu.Lock()
	if s.sources[publish] == nil {
		s.sources[publish] = make(sources)
	}
	news := !s.sources[publish].enough() && !s.sources[publish][from]
	if news {
		s.sources[publish][from] = whole
	}
	s.mu.Unlock()
	if !news || !whole {
		return
	}
	s.deps.Log.Info("ATXs complete", telemetry.KeyEpoch, publish, telemetry.KeyPeer, from)
	if err := s.deps.Epochs.Record(ctx, publish, from); err != nil && ctx.Err() == nil {
		s.deps.Log.Warn("recording a complete epoch failed; a restart lists it again", telemetry.KeyErr, err)
	}
}

// completeEpochs fetches the ATXs of the past epochs that were not completed before (spec 08 §8.3 step 1).
func (s *Syncer) completeEpochs(ctx context.Context, end wire.EpochID) error {
	for s.epoch < end {
		if !s.wants(s.epoch, "") {
			s.epoch++ // it was confirmed while the node participated
			continue
		}
		epochs, err := s.readEpochs(ctx, s.epoch, end, func(wire.EpochID) bool { return true })
		if err == nil {
			err = s.gather(ctx, s.atxRound(epochs))
		}
		if errors.Is(err, errUnavailable) {
			if s.attempts++; s.attempts >= s.cfg.ATXAttempts {
				s.deps.Log.Warn("some ATXs are not available; going on without them", telemetry.KeyEpoch, s.epoch,
					telemetry.KeyErr, err)
				err = nil
			}
		}
		if err != nil {
			return err
		}
		s.epoch, s.attempts = epochs[len(epochs)-1].publish+1, 0
	}
	return nil
}

// readEpochs returns the first of the wanted epochs before end, as many as one round takes.
func (s *Syncer) readEpochs(
	ctx context.Context, first, end wire.EpochID, wanted func(wire.EpochID) bool,
) (epochs []epoch, _ error) {
	for size := 0; first < end && len(epochs) < epochsAtOnce && size < maxUnknown; first++ {
		if !wanted(first) {
			continue
		}
		e, err := s.readEpoch(ctx, first)
		if err != nil {
			return nil, err
		}
		epochs, size = append(epochs, e), size+len(e.known)
	}
	return epochs, nil
}

// confirmEpochs lists past epochs at further peers until each has enough sources, or ctx ends. The first peers of a
// node may have lied, or may not have been synced themselves.
func (s *Syncer) confirmEpochs(ctx context.Context) {
	for pause := s.cfg.Interval; actor.Sleep(ctx, vary(pause)) == nil; {
		if !s.Status().Listening {
			continue // completeEpochs is at work
		}
		pause = s.cfg.Interval
		if err := s.confirm(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Debug("listing past epochs failed; retrying", telemetry.KeyErr, err)
			pause = max(pause, s.cfg.ATXInterval/retryShare)
		}
	}
}

func (s *Syncer) confirm(ctx context.Context) (failure error) {
	for first, end := s.firstEpoch(), s.cfg.Network.Epoch(s.current()); ; {
		r := s.atxRound(nil)
		epochs, err := s.readEpochs(ctx, first, end, func(publish wire.EpochID) bool {
			return slices.ContainsFunc(r.peers, func(id peer.ID) bool { return s.wants(publish, id) })
		})
		if err != nil || len(epochs) == 0 {
			return errors.Join(failure, err)
		}
		wanted := func(id peer.ID) []epoch {
			return slices.DeleteFunc(slices.Clone(epochs), func(e epoch) bool { return !s.wants(e.publish, id) })
		}
		r.peers = slices.DeleteFunc(r.peers, func(id peer.ID) bool { return len(wanted(id)) == 0 })
		r.task = func(ctx context.Context, id peer.ID) (bool, error) { return s.takeATXs(ctx, id, wanted(id)) }
		if err := s.gather(ctx, r); err != nil {
			failure = err
		}
		first = epochs[len(epochs)-1].publish + 1
	}
}

// wants reports whether an epoch is to be listed at a peer.
func (s *Syncer) wants(publish wire.EpochID, id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, asked := s.sources[publish][id]
	return !asked && !s.sources[publish].enough()
}
