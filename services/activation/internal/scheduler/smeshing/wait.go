package smeshing

import (
	"context"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/clock"
)

func (s *Smesher) now() time.Time { return s.deps.Clock.Now() }

func (s *Smesher) nextLayer() time.Time {
	clock, now := s.calendar.Clock, s.now()
	if now.Before(clock.Genesis) {
		return clock.Genesis
	}
	return clock.Start(clock.LayerAt(now) + 1)
}

// pollInterval is how often conditions are checked for which there is no notification.
const pollInterval = 2 * time.Second

// waitSynced must precede each conclusion that the identity or the network has no ATX.
func (w *worker) waitSynced(ctx context.Context) error { return w.waitSync(ctx, w.deps.Synced) }

func (w *worker) waitSync(ctx context.Context, reached func() bool) (err error) {
	for err == nil && !reached() {
		err = w.pauseForSync(ctx)
	}
	return err
}

func (w *worker) pauseForSync(ctx context.Context) error {
	w.status.setStep(ctx, read.StepWaitSync, 0, time.Time{})
	return w.deps.Clock.Sleep(ctx, w.now().Add(pollInterval))
}
