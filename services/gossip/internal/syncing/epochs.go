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
	return countTrue(s) >= catchup.Required(catchup.Panel) || len(s) >= maxAsked
}

// countTrue returns the number of peers with true.
func countTrue(peers map[peer.ID]bool) (n int) {
	for _, ok := range peers {
		if ok {
			n++
		}
	}
	return n
}

// loadSources reads what earlier processes have completed, once.
func (s *Syncer) loadSources(ctx context.Context) error {
	if s.nextEpoch != 0 { // already loaded
		return nil
	}
	if _, err := s.witnessedEpochs(ctx); err != nil { // the first ones must be recorded before peers add layers
		return err
	}
	recorded, err := s.deps.Epochs.Sources(ctx, s.currentEpoch())
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nextEpoch = s.firstEpoch()
	clear(s.sources)
	for publish, ids := range recorded {
		s.sources[publish] = make(sources)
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
	isNew := !s.sources[publish].enough() && !s.sources[publish][from]
	if isNew {
		s.sources[publish][from] = whole
	}
	s.mu.Unlock()
	if !isNew || !whole {
		return
	}
	s.deps.Log.Info("ATXs complete", telemetry.KeyEpoch, publish, telemetry.KeyPeer, from)
	if err := s.deps.Epochs.Record(ctx, publish, from); err != nil && ctx.Err() == nil {
		s.deps.Log.Warn("recording a complete epoch failed; a restart lists it again", telemetry.KeyErr, err)
	}
}

// completeEpochs fetches the ATXs of the past epochs before end that need further sources (spec 08 §8.3 step 1).
func (s *Syncer) completeEpochs(ctx context.Context, end wire.EpochID) error {
	for s.nextEpoch < end {
		next, err := s.runEpochsRound(ctx, s.nextEpoch, end, catchup.MinAgreeing) // confirmEpochs finds further ones
		if err = s.forgiveAfterRetries(err); err != nil {
			return err
		}
		s.nextEpoch = next
	}
	return nil
}

// forgiveAfterRetries returns the error of a step, so that the step is repeated. After Config.ATXAttempts that have
// lacked objects it returns nil, so that syncing continues without them.
func (s *Syncer) forgiveAfterRetries(err error) error {
	if errors.Is(err, errUnavailable) {
		s.attempts++
		if s.attempts >= s.cfg.ATXAttempts {
			s.deps.Log.Warn("some objects of past epochs are not available; continuing without them",
				telemetry.KeyErr, err)
			err = nil
		}
	}
	if err == nil {
		s.attempts = 0
	}
	return err
}

// runEpochsRound runs one round for the first epochs before end that are to be listed at one of the best peers, and
// returns the epoch after them. It skips the epochs that have minSources already.
func (s *Syncer) runEpochsRound(ctx context.Context, first, end wire.EpochID, minSources int) (wire.EpochID, error) {
	r := s.atxRound(nil) // the task is set below, because the epochs depend on the round's peers
	if len(r.peers) == 0 {
		return end, errNoPeers
	}
	best := r.peers[:min(r.width, len(r.peers))]
	epochs, err := s.readEpochs(ctx, first, end, func(publish wire.EpochID) bool {
		return s.needsListing(publish, best, minSources)
	})
	if err != nil || len(epochs) == 0 {
		return end, err
	}
	last := epochs[len(epochs)-1].publish
	r.task = func(ctx context.Context, from peer.ID) (bool, error) {
		ofPeer := slices.DeleteFunc(slices.Clone(epochs), func(e epoch) bool {
			wanted, _ := s.listingState(e.publish, from)
			return !wanted
		})
		listed, err := s.fetchListedATXs(ctx, &claim{from: from, kind: wire.HintATX}, ofPeer)
		if err != nil {
			s.pastEpochFailed.Store(true)
		}
		// If the peer is done with the last epoch, possibly since an earlier round, the record says how its list was.
		if wanted, whole := s.listingState(last, from); !wanted {
			listed = whole
		}
		return listed, err
	}
	return last + 1, s.runRound(ctx, r)
}

// readEpochs returns the first of the wanted epochs before end, as many as one round takes.
func (s *Syncer) readEpochs(
	ctx context.Context, first, end wire.EpochID, wanted func(wire.EpochID) bool,
) (epochs []epoch, _ error) {
	size := 0
	for publish := first; publish < end; publish++ {
		if len(epochs) >= epochsAtOnce || size >= maxUnknown {
			break
		}
		if !wanted(publish) {
			continue
		}
		e, err := s.readEpoch(ctx, publish)
		if err != nil {
			return nil, err
		}
		epochs = append(epochs, e)
		size += e.known.count
	}
	return epochs, nil
}

// confirmEpochs lists past epochs at further peers until each has enough sources, or ctx ends. The first peers of a
// node may have lied, or may not have been synced themselves.
func (s *Syncer) confirmEpochs(ctx context.Context) {
	pause := s.cfg.Interval
	failures := 0
	for actor.Sleep(ctx, withJitter(pause)) == nil {
		if !s.Status().Listening {
			continue // completeEpochs is at work
		}
		pause = s.cfg.Interval
		err := s.confirmEpochsOnce(ctx)
		failed := s.pastEpochFailed.Swap(false) || err != nil
		if failed && ctx.Err() == nil {
			s.deps.Log.Debug("listing past epochs failed; retrying", telemetry.KeyErr, err)
			failures++
			pause = s.relistAfter(failures)
		} else {
			failures = 0
		}
	}
}

func (s *Syncer) confirmEpochsOnce(ctx context.Context) (failure error) {
	end := s.currentEpoch()
	for next := s.firstEpoch(); next < end; {
		var err error
		if next, err = s.runEpochsRound(ctx, next, end, catchup.Panel); err != nil {
			failure = err
		}
	}
	return failure
}

// listingState reports whether an epoch is to be listed at a peer, and if not, whether the peer counts as one of its
// sources.
func (s *Syncer) listingState(publish wire.EpochID, id peer.ID) (wanted, whole bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	whole, asked := s.sources[publish][id]
	enough := s.sources[publish].enough()
	return !asked && !enough, whole || enough
}

// needsListing reports whether an epoch has fewer than minSources, and is still to be listed at one of the peers.
func (s *Syncer) needsListing(publish wire.EpochID, peers []peer.ID, minSources int) bool {
	s.mu.Lock()
	known := countTrue(s.sources[publish])
	s.mu.Unlock()
	return known < minSources && slices.ContainsFunc(peers, func(id peer.ID) bool {
		wanted, _ := s.listingState(publish, id)
		return wanted
	})
}
