package hare

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/validation"
)

// Handle validates a message of one of hare's topics (spec 05 §4), also while the node is
// not synced. It returns bus.Busy if the mailbox is full.
func (d *Driver) Handle(
	ctx context.Context, topic contract.GossipTopic, m contract.PeerMessage,
) (validation.Result, error) {
	for _, v := range d.versions {
		if v.topic == topic {
			return d.deliver(ctx, &delivery{
				version: v, peer: m.Peer, body: m.Body, done: make(chan validation.Result, 1),
			})
		}
	}
	return validation.Result{}, bus.Errorf(bus.BadRequest, "%s is not a topic of hare", topic)
}

// deliver puts a message into the mailbox, and waits for the result of its validation.
func (d *Driver) deliver(ctx context.Context, in *delivery) (validation.Result, error) {
	select {
	case d.inbox <- in:
	default:
		return validation.Result{}, bus.Errorf(bus.Busy, "%d messages wait", len(d.inbox))
	}
	select {
	case result := <-in.done:
		d.deps.Metrics.validated(result.Action)
		return result, nil
	case <-ctx.Done():
		return validation.Result{}, ctx.Err()
	case <-d.ended:
		return validation.Result{}, ErrStopped
	}
}

// validate gives a message to its core.
func (d *Driver) validate(in *delivery) {
	step := in.version.core.Handle(protocol.Peer(in.peer), in.body)
	if step.Action == validation.Unknown {
		in.version.pending[step.Ticket] = in
	} else {
		in.reply(step)
	}
	d.applyEffects(in.version, step.Effects)
}

// reply never blocks, even if the caller has gone. Hare has no internal errors.
func (in *delivery) reply(step protocol.Step) {
	r, _ := validation.Of(step.Action, step.Err)
	in.done <- r
}

// Serve returns the full list that a peer requests; nothing if it is not known (spec 05
// §10.5).
func (d *Driver) Serve(ctx context.Context, request []byte) ([]byte, error) {
	found := make(chan []byte, 1)
	err := d.runInDriver(ctx, func() {
		var list []byte
		for _, v := range d.versions {
			if v.core.Params().Hare4 {
				list, _ = v.core.Serve(request)
			}
		}
		found <- list
	})
	if err != nil {
		return nil, err
	}
	select {
	case list := <-found:
		return list, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-d.ended:
		return nil, ErrStopped
	}
}

// fetch requests a full list from a peer and completes the validation with it.
func (d *Driver) fetch(v *version, e protocol.Fetch) {
	d.spawn(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
		defer cancel()
		raw, err := d.deps.Exchange(ctx, string(e.Peer), e.Request)
		_ = d.runInDriver(d.ctx, func() {
			in := v.pending[e.Ticket]
			delete(v.pending, e.Ticket)
			step := v.core.Fetched(e.Ticket, raw, err)
			if in != nil {
				in.reply(step)
			}
			d.applyEffects(v, step.Effects)
		})
	})
}
