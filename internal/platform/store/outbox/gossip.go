package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// gossipTTL bounds the outbox of a node without peers, whose services keep adding the same messages.
const gossipTTL = time.Hour

type row struct {
	contract.Outgoing
	id          int64
	traceparent string
}

// publishGossip publishes a batch of gossip messages, and returns how many of them it has deleted.
func (r *Relay) publishGossip(ctx context.Context) (int, error) {
	rows, err := store.Query[row](ctx, r.db, statement("gossip"), r.batch).
		Into(func(r *row) []any { return []any{&r.id, &r.Subject, &r.Body, &r.traceparent} }).All()
	if err != nil {
		return 0, err
	}
	done := 0
	for done < len(rows) && err == nil {
		var n int
		n, err = r.publishAlike(ctx, rows[done:])
		done += n
	}
	// Rows are also deleted if the service is stopping, to avoid duplicates.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if done > 0 {
		ids := slicesx.Map(rows[:done], func(r *row) int64 { return r.id })
		if err := store.Exec(ctx, r.db, statement("delete"), ids); err != nil {
			return 0, err
		}
	}
	if err == nil {
		r.failingSince.Store(nil)
		return done, nil
	}
	return done, errors.Join(err, r.expire(ctx))
}

// publishAlike publishes the first row, and the following ones with the same topic and trace.
func (r *Relay) publishAlike(ctx context.Context, rows []row) (int, error) {
	first := rows[0]
	topic, ok := first.GossipTopic()
	if !ok {
		return 1, nil // a proposal from before an upgrade, which is too late by now
	}
	var messages [][]byte
	for _, next := range rows {
		if next.Subject != first.Subject || next.traceparent != first.traceparent {
			break
		}
		var message []byte
		if err := contract.GossipOut(topic).Form.Decode(next.Body, &message); err != nil {
			return 0, fmt.Errorf("outbox row %d: %w", next.id, err)
		}
		messages = append(messages, message)
	}
	return bus.Publish(tracing.WithTraceparent(ctx, first.traceparent), r.conn, topic, messages, 0)
}

// expire is called after a failure. It deletes old messages only if this relay has failed for as long, so that those
// from before a long stop of the node get their chance.
func (r *Relay) expire(ctx context.Context) error {
	now := time.Now()
	earlier := r.failingSince.Load()
	if earlier == nil {
		r.failingSince.Store(&now)
		return nil
	}
	if now.Sub(*earlier) < r.gossipTTL {
		return nil
	}
	return store.Exec(ctx, r.db, statement("expire_gossip"), r.gossipTTL.Seconds())
}
