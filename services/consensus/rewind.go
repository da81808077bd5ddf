package consensus

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// errRewound ends the duties of a leader whose progress lies in the future.
var errRewound = errors.New("the clock was ahead")

// lead does all duties until ctx ends. Hare, the beacon and the tortoise only count upwards, so it builds them again
// after the clock was ahead.
func (l *candidate) lead(ctx context.Context, term Term) error {
	for {
		if err := l.leadOnce(ctx, term); !errors.Is(err, errRewound) {
			return err
		}
		term.Index = nil // the old engine has taken it over
	}
}

// awaitRewind returns errRewound when a clock that is not doubted is behind what this leader has seen, or behind the
// stored progress.
func (t *leadership) awaitRewind(ctx context.Context) error {
	seen := t.firstLayer - 1
	for t.statusArrived.Sleep(ctx, actor.Never) == nil {
		current := t.calendar.LayerAt(t.clock.Now())
		seen = max(seen, current)
		if t.syncView.Status().ClockDoubted {
			continue
		}
		if seen > current+1 || t.engine.Ahead() {
			t.deps.Log.Warn("local clock was ahead; recovering again", telemetry.KeyLayer, current)
			t.health.Event(health.Finding{
				Code: health.ClockJumped, Subject: "The clock was ahead, and has been set back",
			})
			return errRewound
		}
	}
	return nil
}
