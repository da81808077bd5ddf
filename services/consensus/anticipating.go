package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// runAnticipation does the slow work of later layers after the duties of each layer, until ctx ends.
// What it has not done in time is done by the duty that needs it.
func (t *leadership) runAnticipation(ctx context.Context) {
	for t.dutiesDone.Sleep(ctx, actor.Never) == nil {
		if t.synced.Load() {
			t.runDuty(ctx, t.calendar.LayerAt(t.clock.Now()), "anticipating", t.engine.Anticipate)
		}
	}
}
