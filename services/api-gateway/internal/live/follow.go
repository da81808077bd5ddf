package live

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxHistory is how many past events are searched for the ring.
	maxHistory = 20_000
	// retryDelay is the pause before an operation is retried.
	retryDelay = time.Second
	// readyLimit is how long catching up may delay readiness. The last of the old events may be unreadable.
	readyLimit = 15 * time.Second
	// eventLimit is how long an event may wait for Postgres. After that, clients should try another gateway.
	eventLimit = 30 * time.Second
)

// follow handles events until ctx ends. Whenever it cannot go on, it ends the subscriptions and starts again.
func (h *Hub) follow(ctx context.Context) {
	for {
		err := h.replayAndFollow(ctx)
		if ctx.Err() != nil {
			return
		}
		h.interrupt()
		h.log.Warn("reading the stream of events failed; retrying", telemetry.KeyErr, err)
		_ = actor.Sleep(ctx, retryDelay) // the next attempt checks ctx
	}
}

// replayAndFollow replays at most maxHistory stored events, and then handles new events. The hub becomes ready when the
// first replay has ended, or after readyLimit.
func (h *Hub) replayAndFollow(ctx context.Context) error {
	stored, err := bus.SpanOf(ctx, h.deps.Bus, contract.AllEvents())
	if err != nil {
		return err
	}
	h.forget()
	h.interrupt() // a subscription that exists already may wait for an event that is now only replayed
	h.seen.Store(0)
	from := bus.Position{Generation: stored.Generation, Next: max(1, stored.First)}
	if stored.Last > maxHistory {
		from.Next = max(from.Next, stored.Last-maxHistory+1)
	}
	if nothingToReplay := from.Next > stored.Last; nothingToReplay {
		h.ready.Store(true)
	}
	readyAnyway := time.AfterFunc(readyLimit, func() { h.ready.Store(true) })
	defer readyAnyway.Stop()

	return bus.Follow(ctx, h.deps.Bus, contract.AllEvents(), from,
		func(ctx context.Context, d bus.Delivery[contract.Event]) error { return h.receive(ctx, d, stored.Last) })
}

// receive handles an event. Those up to lastStored are replayed.
func (h *Hub) receive(ctx context.Context, d bus.Delivery[contract.Event], lastStored uint64) error {
	nextLive := max(h.Seen(), lastStored) + 1
	if d.Sequence > nextLive { // a message could not be read
		h.interrupt()
	}
	ctx, cancel := context.WithTimeout(ctx, eventLimit)
	defer cancel()
	replayed := d.Sequence <= lastStored
	for {
		err := h.handle(ctx, d, replayed)
		if err == nil {
			break
		}
		if actor.Sleep(ctx, retryDelay) != nil {
			return fmt.Errorf("event %d: %w", d.Sequence, err)
		}
		h.log.Warn("event not processed; retrying", telemetry.KeyErr, err)
	}
	h.seen.Store(d.Sequence)
	if d.Sequence >= lastStored {
		h.ready.Store(true)
	}
	return nil
}

// hasGapBefore reports whether the event of an earlier layer is missing. No sequence number shows that if NATS has lost
// the event in a power cut, before the hub has read it.
func (h *Hub) hasGapBefore(layer wire.LayerID) bool {
	return h.lastExecuted != 0 && layer > h.lastExecuted+1
}
