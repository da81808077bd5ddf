package live

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// maxHistory is how many past events are searched for the ring.
	maxHistory = 20_000
	// readyLimit is how long catching up may delay readiness.
	readyLimit = 15 * time.Second
)

// follow handles events until ctx ends. Whenever it cannot go on, it ends the subscriptions and starts again.
func (h *Hub) follow(ctx context.Context) {
	readyAnyway := time.AfterFunc(readyLimit, func() { h.ready.Store(true) })
	defer readyAnyway.Stop()
	for {
		err := h.replayAndFollow(ctx)
		if ctx.Err() != nil {
			return
		}
		h.interrupt()
		h.log.Warn("reading the feed of events failed; retrying", telemetry.KeyErr, err)
		health.Of(h.log).Call(health.WorkFailing, "reading the feed of events", err)
		_ = actor.Sleep(ctx, retryDelay) // the next attempt checks ctx
	}
}

// replayAndFollow replays at most maxHistory stored events, and then handles new events. The hub becomes ready when the
// first replay has ended, or after readyLimit.
func (h *Hub) replayAndFollow(ctx context.Context) error {
	from, err := feed.Recent(ctx, h.deps.DB, maxHistory)
	if err != nil {
		return err
	}
	lastStored, err := feed.Last(ctx, h.deps.DB)
	if err != nil {
		return err
	}
	h.forget()
	h.interrupt() // a subscription that exists already may wait for an event that is now only replayed
	h.seen.Store(0)
	if lastStored == 0 {
		h.ready.Store(true)
	}
	return h.Follow(ctx, from, func(entry feed.Entry) error {
		replayed := entry.Seq <= lastStored
		err := h.retry(ctx, func(ctx context.Context) error { return h.handle(ctx, entry, replayed) })
		if err != nil {
			return err
		}
		h.seen.Store(entry.Seq)
		if entry.Seq >= lastStored {
			h.ready.Store(true)
		}
		return nil
	})
}
