package consensus

import "context"

// anticipate notifies anticipating. It never blocks.
func (t *leadership) anticipate() {
	signal(t.idle)
}

// anticipating does the slow work of later layers after the duties of each layer, until ctx ends.
// What it has not done in time is done by the duty that needs it.
func (t *leadership) anticipating(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.idle:
		}
		if t.synced.Load() {
			t.duty(ctx, t.calendar.LayerAt(t.clock.Now()), "anticipating", t.engine.Anticipate)
		}
	}
}
