package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	errClockUnconfirmed = errors.New("the peers have not confirmed the clock")
	errATXInFuture      = errors.New("the clock is behind, or was ahead when the identity signed its last ATX")
)

// isAheadOfClock reports whether it is too early for any schedule to have a challenge for a publish epoch. If there is
// such a challenge, the clock was ahead when it was built, or is behind now.
func (s *Smesher) isAheadOfClock(publish wire.EpochID) bool {
	longestWindow := s.cfg.Network.Poet.GracePeriod
	for _, configured := range s.cfg.Schedules.All {
		longestWindow = max(longestWindow, configured.GracePeriod)
	}
	latestRoundStart := s.now().Add(longestWindow + s.cfg.Network.LayerDuration)
	return publish > s.calendar.EpochAt(latestRoundStart)+1
}

// checkNotInFuture fails if an identity's last ATX, which may be nil, is ahead of the clock. A signature cannot be
// rewound, and without this error the long wait would look like the usual wait for a registration window.
func (s *Smesher) checkNotInFuture(last *atx.Row) error {
	epoch := epochOf(last)
	if !s.isAheadOfClock(epoch) {
		return nil
	}
	begins := s.calendar.EpochStart(epoch).UTC().Format(time.RFC3339)
	return fmt.Errorf("%w: the identity cannot continue before epoch %d, at %s", errATXInFuture, epoch, begins)
}

// wasBuiltByWrongClock reports whether the challenge for a publish epoch is ahead of a clock that is known to be right.
func (s *Smesher) wasBuiltByWrongClock(publish wire.EpochID) bool {
	return s.isAheadOfClock(publish) && s.clockConfirmed()
}

// clockConfirmed reports whether the clock can be trusted, which it must be before progress is deleted for its epoch.
// The first node of a network is synced without any peer.
func (s *Smesher) clockConfirmed() bool { return s.deps.Synced() && !s.deps.ClockDoubted() }

// rewind deletes the progress that is ahead of the clock. It only pauses until the peers have confirmed the clock.
func (w *worker) rewind(ctx context.Context, progress *progress) error {
	if !w.clockConfirmed() {
		return w.pauseForSync(ctx)
	}
	w.log.Warn("progress of identity is ahead of the clock; rewinding it",
		"publish_epoch", progress.lastChallengeEpoch())
	return w.store.fencedTx(ctx, "rewind", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("set_last_challenge"), w.id, schedule.Challenge{}); err != nil {
			return err
		}
		if progress.challenge != nil && w.isAheadOfClock(progress.challenge.Publish) {
			return w.store.deleteChallenge(ctx, tx)
		}
		return nil
	})
}
