package smeshing

import (
	"context"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// pollInterval is how often a worker checks a condition for which there is no notification.
const pollInterval = 2 * time.Second

func (s *Smesher) now() time.Time { return s.deps.Clock.Now() }

func (s *Smesher) currentEpoch() wire.EpochID { return s.calendar.EpochAt(s.now()) }

// nextLayer returns when the next layer starts.
func (s *Smesher) nextLayer() time.Time {
	layers := s.calendar.Clock
	now := s.now()
	if now.Before(layers.Genesis) {
		return layers.Genesis
	}
	return layers.Start(layers.LayerAt(now) + 1)
}

func (s *Smesher) sleepUntilNextPoll(ctx context.Context) error {
	return s.deps.Clock.Sleep(ctx, s.now().Add(pollInterval))
}

// waitSynced must precede each conclusion that the identity or the network has no ATX.
func (w *worker) waitSynced(ctx context.Context) error { return w.waitForSyncState(ctx, w.deps.Synced) }

func (w *worker) waitForSyncState(ctx context.Context, reached func() bool) error {
	for !reached() {
		if err := w.pauseForSync(ctx); err != nil {
			return err
		}
	}
	return nil
}

// pauseForSync shows that the identity waits for the sync, and sleeps for one poll interval.
func (w *worker) pauseForSync(ctx context.Context) error {
	w.status.setUntimedStep(ctx, read.StepWaitSync)
	return w.sleepUntilNextPoll(ctx)
}

// earliest returns the earlier of two times. A zero a means that there is no time yet, so b is returned.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
