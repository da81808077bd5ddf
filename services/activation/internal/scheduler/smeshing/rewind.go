package smeshing

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errClock = errors.New("the peers have not confirmed the clock")

// isFuture reports whether a challenge for a publish epoch cannot have been built yet, in any phase. A clock that was
// ahead leaves such challenges.
func (s *Smesher) isFuture(publish wire.EpochID) bool {
	grace := s.cfg.Network.Poet.GracePeriod
	for _, s := range s.cfg.Schedules.All {
		grace = max(grace, s.GracePeriod)
	}
	return publish > s.calendar.EpochAt(s.now().Add(grace+s.cfg.Network.LayerDuration))+1
}

// clockConfirmed must precede each deletion by the time. The first node of a network is synced without any peer.
func (s *Smesher) clockConfirmed() bool { return s.deps.Synced() && !s.deps.ClockDoubted() }

// rewind deletes progress that lies in the future, once the peers have confirmed the clock.
func (w *worker) rewind(ctx context.Context, rows *rows) error {
	if !w.clockConfirmed() {
		return w.pauseForSync(ctx)
	}
	w.log.Warn("progress of identity is ahead of the clock; rewinding it", "publish_epoch", rows.latest())
	return w.stored.tx(ctx, "rewind", func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, statement("set_last_challenge"), w.id, schedule.Challenge{})
		if err == nil && rows.challenge != nil && w.isFuture(rows.challenge.Publish) {
			err = w.stored.clear(ctx, tx)
		}
		return err
	})
}
