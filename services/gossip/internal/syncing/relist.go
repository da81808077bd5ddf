package syncing

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// relistAttempts is how often each witness is asked for an older epoch, before that epoch counts as pruned.
const relistAttempts = 3

var errWitnessesGone = errors.New("the witnesses have disconnected")

// noteListing records that a peer which may be stale is asked for the ATXs of an epoch.
func (s *Syncer) noteListing(publish wire.EpochID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isFirst := s.firstUnwitnessed == 0 || publish < s.firstUnwitnessed
	if !s.witnessed && isFirst {
		s.firstUnwitnessed = publish
	}
}

// relistOlderEpochs has a witness list the epochs before those of the survey, as far as the node has listed them
// without evidence. Stale peers may have completed them, and the last ATX of an identity can be in any of them.
func (v *survey) relistOlderEpochs(ctx context.Context) error {
	v.mu.Lock()
	oldest := v.firstUnwitnessed
	v.mu.Unlock()
	for after := v.epochs.first; after > max(oldest, 1); after-- {
		publish := after - 1
		delivered, err := v.relist(ctx, publish)
		if err != nil {
			return err
		}
		if !delivered { // peers prune from the oldest epoch on
			v.deps.Log.Warn("no witness has this epoch; earlier lists count", telemetry.KeyEpoch, publish)
			break
		}
	}
	return nil
}

// relist asks the witnesses for an epoch in turn, and reports whether one has delivered it.
func (v *survey) relist(ctx context.Context, publish wire.EpochID) (delivered bool, _ error) {
	if v.hasWitnessAsSource(publish) {
		return true, nil
	}
	stored, err := v.readEpoch(ctx, publish)
	if err != nil {
		return false, err
	}
	for range relistAttempts {
		witnesses := v.connectedWitnesses()
		if len(witnesses) == 0 {
			return false, errWitnessesGone
		}
		for _, id := range witnesses {
			if _, err := v.fetchListedATXs(ctx, id, []epoch{stored}); err == nil {
				return true, nil
			}
		}
		if err := actor.Sleep(ctx, v.cfg.Interval); err != nil {
			return false, err
		}
	}
	return false, nil
}

// hasWitnessAsSource reports whether one of the witnesses has delivered an epoch already.
func (v *survey) hasWitnessAsSource(publish wire.EpochID) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	for id := range v.sources[publish] {
		if v.witnesses[id] {
			return true
		}
	}
	return false
}

func (v *survey) connectedWitnesses() (connected []peer.ID) {
	for _, id := range v.deps.Peers.Connected() {
		if v.witnesses[id] {
			connected = append(connected, id)
		}
	}
	return connected
}
