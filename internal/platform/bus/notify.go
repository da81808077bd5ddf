package bus

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// noReply ends the reply subject of a notification, which only shows who sent it.
const noReply = ".hint"

// Notify publishes a best-effort notification: only present subscribers receive it, and it may
// be lost.
func Notify[M any](c *Conn, t contract.Topic[M], m M) error {
	if err := c.account.Publishes(t.Subject()); err != nil {
		return err
	}
	body, err := t.Form.Encode(&m)
	if err != nil {
		return fmt.Errorf("encode %s: %w", t.Subject(), err)
	}
	msg := &nats.Msg{Subject: t.Subject(), Reply: contract.InboxOf(c.account.Service) + noReply, Data: body}
	withProtocol(msg)
	// A notification without content only wakes its subscribers, so it is safe to send it again after a reconnect.
	if _, isWakeUp := any(m).(contract.None); isWakeUp {
		c.repeats.Store(t.Subject(), func() { _ = c.link.send(msg) })
	}
	if err := c.link.send(msg); err != nil {
		return fmt.Errorf("publish %s: %w", t.Subject(), err)
	}
	return nil
}

// noQueueGroup lets every subscriber get each notification.
const noQueueGroup = ""

// maxPendingWakeUps is how many notifications the client of NATS keeps for a subscriber that gets no CPU: one for each
// identity of the largest node. It drops further ones with a warning, and those that it has kept still wake.
const maxPendingWakeUps = 100_000

// Wake calls notify for each notification of a topic. A lost connection loses none for good: a subscriber that
// reconnects is notified, and a sender that reconnects repeats its own. notify must not block. It is called without
// a queue, so a burst is no overload.
func Wake(ctx context.Context, c *Conn, t contract.Topic[contract.None], notify func()) (*Subscription, error) {
	s := newSubscription(ctx, c, t.Subject(), Queue{Length: maxPendingWakeUps})
	s.wake = notify
	if err := s.start(noQueueGroup); err != nil {
		return nil, err
	}
	c.repeats.Store(s, notify)
	context.AfterFunc(s.ctx, func() { c.repeats.Delete(s) })
	return s, nil
}

// Subscribe calls h for each notification of a topic, until ctx ends or the subscription is
// drained. A full queue drops the oldest.
func Subscribe[M any](
	ctx context.Context, c *Conn, t contract.Topic[M], q Queue, h func(context.Context, M),
) (*Subscription, error) {
	q.DropOldest = true
	s := newSubscription(ctx, c, t.Subject(), q)
	s.process = func(ctx context.Context, batch []*inbound) {
		for _, in := range batch {
			s.notify(ctx, in, func(ctx context.Context) error {
				var m M
				if err := t.Form.Decode(in.msg.Data, &m); err != nil {
					return err
				}
				h(ctx, m)
				return nil
			})
		}
	}
	if err := s.start(noQueueGroup); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Subscription) notify(ctx context.Context, in *inbound, h func(context.Context) error) {
	code := Code("ok")
	defer func() {
		if p := recover(); p != nil {
			code = Internal
			s.panicked(p)
		}
		s.conn.metrics.handled(s.subject, code, time.Since(in.arrived))
	}()
	if err := h(ctx); err != nil {
		code = BadRequest
		s.conn.log.Warn("decoding a message failed", telemetry.KeySubject, s.subject, telemetry.KeyReason, err)
	}
}
