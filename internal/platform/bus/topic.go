package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"go.opentelemetry.io/otel/trace"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// noReply ends the reply subject of a notification, which only shows who sent it.
const noReply = ".hint"

// Notify publishes a best-effort notification: only present subscribers receive it, and it may
// be lost. Use the outbox for messages that must be delivered.
func Notify[M any](c *Conn, t contract.Topic[M], m M) error {
	if err := c.account.Publishes(t.Subject()); err != nil {
		return err
	}
	out, err := t.Outgoing(m)
	if err != nil {
		return err
	}
	msg := &nats.Msg{Subject: out.Subject, Reply: contract.InboxOf(c.account.Service) + noReply, Data: out.Body}
	withProtocol(msg)
	// A notification without content only wakes its subscribers, so it is safe to send it again after a reconnect.
	if _, isWakeUp := any(m).(contract.None); isWakeUp {
		c.repeats.Store(out.Subject, func() { _ = c.link.send(msg) })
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

// Delivery is one message of a stream.
type Delivery[M any] struct {
	Message M
	// Subject is the subject of the message: the subject of the topic may have wildcards.
	Subject string
	// Sequence is the message's sequence number in the stream.
	Sequence uint64
	// Attempt is 1 for the first delivery.
	Attempt uint64
	// InProgress restarts ConsumerConfig.AckWait.
	InProgress func() error
}

// ErrPoison is returned by handlers of Consume for messages that must not be redelivered.
var ErrPoison = errors.New("message can never be handled")

// ConsumerConfig configures a JetStream consumer.
type ConsumerConfig struct {
	// Durable is the consumer's name. Replicas with the same name share the messages.
	Durable string
	subject string
	// AckWait is the time after which a message without an acknowledgement is redelivered; 0
	// is 30 s.
	AckWait time.Duration
	// MaxAckPending is the maximum number of unacknowledged messages; 0 is 256.
	MaxAckPending int
	// Workers is the number of concurrent handlers; 0 is 1, which preserves the order.
	Workers int
	// RedeliveryDelay is the pause before a failed message is redelivered; 0 is 1 s.
	RedeliveryDelay time.Duration
}

// Consume calls h for the messages of a topic, at least once for each, until ctx ends. If h
// returns nil, the message is acknowledged; with ErrPoison it is dropped, and with any other
// error it is redelivered. Consume returns after all handlers. A lost consumer is created
// again; an error is returned only if the first cannot be created. It waits for a stream that does
// not exist yet, or has no leader.
func Consume[M any](
	ctx context.Context, c *Conn, t contract.Topic[M], o ConsumerConfig, h func(context.Context, Delivery[M]) error,
) error {
	consumer, err := c.consumer(ctx, t.Subject(), t.Stream(), &o)
	failed := err != nil && ctx.Err() == nil
	transient := errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, errNoLeader)
	if failed && !transient {
		return err
	}
	for ctx.Err() == nil {
		if err == nil {
			if err = c.pull(ctx, consumer, o, deliver(c, t, h)); err != nil {
				c.log.Log(ctx, lossLevel(err), "consumer lost", telemetry.KeySubject, o.subject, telemetry.KeyErr, err)
			}
		}
		_ = actor.Sleep(ctx, followRetry)
		if consumer == nil || !consumerSurvives(ctx, consumer) {
			consumer, err = c.consumer(ctx, t.Subject(), t.Stream(), &o)
		} else {
			err = nil
		}
	}
	return nil
}

// consumerSurvives waits for the election of a consumer's leader, and reports whether the consumer still exists. To
// create it again would also wait for the leader of the whole cluster, and each request without a reply would cost five
// seconds.
func consumerSurvives(ctx context.Context, consumer jetstream.Consumer) bool {
	const attempts = 20 // 5 to 15 s, after which the caller creates it, with a longer timeout
	for range attempts {
		attempt, cancel := context.WithTimeout(ctx, 2*followRetry)
		info, err := consumer.Info(attempt)
		cancel()
		electing := errors.Is(markIfLeaderless(err), errNoLeader) ||
			err == nil && info.Cluster != nil && info.Cluster.Leader == ""
		if !electing || actor.Sleep(ctx, followRetry) != nil {
			return err == nil
		}
	}
	return false
}

// errNoID is the error for stream messages that Publish did not send.
var errNoID = errors.New("message has no id: it was not published by a service")

// read decodes a message of a stream. Replies of JetStream, which any service can direct to a
// subject of the stream, have no id. The error wraps ErrPoison unless another attempt may succeed.
func read[M any](ctx context.Context, c *Conn, t contract.Topic[M], m jetstream.Msg, v *M) error {
	if firstHeader(m.Headers(), jetstream.MsgIDHeader) == "" {
		return fmt.Errorf("%w: %w", ErrPoison, errNoID)
	}
	body, err := c.storedBody(ctx, m)
	if err != nil {
		return err
	}
	if err := t.Form.Decode(body, v); err != nil {
		return fmt.Errorf("%w: %w", ErrPoison, err)
	}
	return nil
}

// deliver returns a handler that decodes messages for h.
func deliver[M any](
	c *Conn, t contract.Topic[M], h func(context.Context, Delivery[M]) error,
) func(context.Context, jetstream.Msg) error {
	return func(ctx context.Context, m jetstream.Msg) error {
		d := Delivery[M]{Subject: m.Subject(), InProgress: m.InProgress}
		if meta, err := m.Metadata(); err == nil {
			d.Sequence = meta.Sequence.Stream
			d.Attempt = meta.NumDelivered
		}
		if err := read(ctx, c, t, m, &d.Message); err != nil {
			return err
		}
		return h(ctx, d)
	}
}

func (c *Conn) consumer(ctx context.Context, subject, stream string, o *ConsumerConfig) (jetstream.Consumer, error) {
	if stream == "" {
		return nil, fmt.Errorf("consume %s: the topic has no stream", subject)
	}
	if err := c.checkMayRead(stream); err != nil {
		return nil, err
	}
	o.subject = subject
	o.MaxAckPending = cmp.Or(o.MaxAckPending, 256)
	o.AckWait = cmp.Or(o.AckWait, 30*time.Second)
	o.RedeliveryDelay = cmp.Or(o.RedeliveryDelay, time.Second)
	o.Workers = max(1, o.Workers)
	consumer, err := c.js.CreateOrUpdateConsumer(ctx, stream, jetstream.ConsumerConfig{
		Durable:       o.Durable,
		AckPolicy:     jetstream.AckExplicitPolicy,
		AckWait:       o.AckWait,
		MaxAckPending: o.MaxAckPending,
		FilterSubject: o.subject,
	})
	if err != nil {
		return nil, fmt.Errorf("consume %s: %w", subject, markIfLeaderless(err))
	}
	return consumer, nil
}

// pull passes messages from the consumer to the workers. It blocks, so that messages
// stay in the stream while all workers are busy.
func (c *Conn) pull(
	ctx context.Context, consumer jetstream.Consumer, o ConsumerConfig, h func(context.Context, jetstream.Msg) error,
) error {
	iter, err := consumer.Messages(jetstream.PullMaxMessages(o.MaxAckPending), c.heartbeat())
	if err != nil {
		return fmt.Errorf("consume %s: %w", o.subject, err)
	}
	workers, ctx := actor.NewGroup(ctx)
	defer workers.Join()
	workers.SetLimit(o.Workers)
	defer iter.Stop()
	// Next blocks, so it is stopped when ctx ends, or when the embedded server restarts its streams.
	defer context.AfterFunc(ctx, iter.Stop)()
	defer c.server.afterRestart(iter.Stop)()
	for {
		m, err := iter.Next()
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return fmt.Errorf("consume %s: %w", o.subject, err)
		}
		workers.Spawn(func() {
			if ctx.Err() == nil { // otherwise it is redelivered
				c.settleDelivery(ctx, m, o, h)
			}
		})
	}
}

func (c *Conn) settleDelivery(
	ctx context.Context, m jetstream.Msg, o ConsumerConfig, h func(context.Context, jetstream.Msg) error,
) {
	started := time.Now()
	span := c.continueTrace(trace.SpanKindConsumer, m.Subject(), m.Headers())
	err := actor.Safely(func() error { return h(span.Attach(ctx), m) })
	span.End(errorCode(err))
	code := Code("ok")
	switch {
	case err == nil:
		err = m.Ack()
	case errors.Is(err, ErrPoison):
		code = BadRequest
		c.log.Error("message dropped", telemetry.KeySubject, m.Subject(), telemetry.KeyErr, err)
		err = m.TermWithReason(err.Error())
	default:
		code = Internal
		c.log.Warn("handler failed; message will be redelivered", telemetry.KeySubject, m.Subject(),
			telemetry.KeyErr, err)
		err = m.NakWithDelay(o.RedeliveryDelay)
	}
	if err != nil {
		c.log.Warn("acknowledging a message failed; it will be redelivered", telemetry.KeySubject, m.Subject(),
			telemetry.KeyErr, err)
	}
	c.metrics.handled(o.subject, code, time.Since(started))
}
