package outbox

import (
	"context"
	"errors"
	"time"
)

// InBatches sets how many rows are published at a time.
func (r *Relay) InBatches(n int) *Relay {
	r.batch = n
	return r
}

// ExpiringAfter sets for how long gossip messages are tried.
func (r *Relay) ExpiringAfter(d time.Duration) *Relay {
	r.gossipTTL = d
	return r
}

// DeliverAll tries to deliver all rows once, and returns how many it has.
func (r *Relay) DeliverAll(ctx context.Context) (int, error) {
	events, eventsErr := r.drain(ctx, r.moveEvents)
	gossip, gossipErr := r.drain(ctx, r.publishGossip)
	return events + gossip, errors.Join(eventsErr, gossipErr)
}
