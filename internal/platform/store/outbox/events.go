package outbox

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// moveEvents moves a batch of events to the feed, and returns their number.
func (r *Relay) moveEvents(ctx context.Context) (int, error) {
	moved, err := store.Query[int](ctx, r.db, statement("move_events"), r.batch).One()
	if moved > 0 || err != nil { // a statement can commit without a reply
		_ = bus.Notify(r.conn, contract.NewEvents(), contract.None{}) // it is repeated after a reconnect
	}
	return moved, err
}
