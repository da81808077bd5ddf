package live

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// readBatch is how many events a follower reads at a time.
	readBatch = 256
	// retryDelay is the pause before an operation is retried.
	retryDelay = time.Second
	// outageLimit is how long a follower waits for Postgres. After that, clients should try another gateway.
	outageLimit = 30 * time.Second
)

// Follow calls handle for the events of the feed, in order and from a position on, until ctx ends (nil) or handle
// fails. It also ends with feed.ErrPositionLost, and with Unavailable if Postgres fails for half a minute.
func (h *Hub) Follow(ctx context.Context, from uint64, handle func(feed.Entry) error) error {
	for ctx.Err() == nil {
		changed := h.feedChanged()
		var entries []feed.Entry
		err := h.retry(ctx, func(ctx context.Context) (err error) {
			entries, err = feed.Read(ctx, h.deps.DB, from, readBatch)
			return err
		})
		if err != nil && ctx.Err() == nil {
			return err
		}
		for _, entry := range entries {
			if err := handle(entry); err != nil {
				return err
			}
			from = entry.Seq + 1
		}
		if len(entries) < readBatch {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
	return nil
}

// retry repeats a read of Postgres until it succeeds, for at most outageLimit.
func (h *Hub) retry(ctx context.Context, read func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, outageLimit)
	defer cancel()
	for {
		err := read(ctx)
		if err == nil || errors.Is(err, feed.ErrPositionLost) {
			return err
		}
		if actor.Sleep(ctx, retryDelay) != nil {
			return fmt.Errorf("%w: %w", bus.Unavailable, err)
		}
		h.log.Warn("event not processed; retrying", telemetry.KeyErr, err)
		health.Of(h.log).Call(health.WorkFailing, "processing an event", err)
	}
}

// feedChanged returns a channel that is closed when the feed may have new events.
func (h *Hub) feedChanged() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.changed
}

// wakeFollowers wakes all followers at each notification of new events, and at each poll, until ctx ends.
func (h *Hub) wakeFollowers(ctx context.Context) error {
	var notified actor.Signal
	sub, err := bus.Wake(ctx, h.deps.Bus, contract.NewEvents(), notified.Notify)
	if err != nil {
		return err
	}
	defer sub.Drain(ctx)
	for range notified.Every(ctx, h.deps.Poll) {
		h.mu.Lock()
		close(h.changed)
		h.changed = make(chan struct{})
		h.mu.Unlock()
	}
	return nil
}

// Decode returns an event of the feed. The body is nil for a kind that was removed since the event was stored.
func Decode(entry feed.Entry) (event contract.Event, _ events.Body, _ error) {
	if err := protobuf.Unmarshal(entry.Body, &event); err != nil {
		return event, nil, err
	}
	body, err := events.Decode(event)
	return event, body, err
}
