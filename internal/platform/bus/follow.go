package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Span is the range of sequence numbers that a stream stores, both included. Last is 0 if
// nothing was ever stored; First is Last + 1 if all messages were deleted.
type Span struct{ First, Last uint64 }

// SpanOf returns the current span of the topic's stream, for all subjects of that.
func SpanOf[M any](ctx context.Context, c *Conn, t contract.Topic[M]) (Span, error) {
	if err := c.checkMayRead(t.Stream()); err != nil {
		return Span{}, err
	}
	ctx, cancel := c.deadline(ctx)
	defer cancel()
	stream, err := c.js.Stream(ctx, t.Stream())
	if err != nil {
		return Span{}, fmt.Errorf("span of %s: %w", t.Subject(), err)
	}
	state := stream.CachedInfo().State
	return Span{First: state.FirstSeq, Last: state.LastSeq}, nil
}

// checkMayRead returns an error unless this service may read the stream.
func (c *Conn) checkMayRead(stream string) error {
	return c.account.Publishes(contract.ConsumerRequests(stream)[1])
}

// Follow calls h for the messages of a topic, in order and starting with a sequence number,
// until ctx ends (nil) or h fails. Each follower receives all messages. The server stores no
// cursor: the caller provides it. Messages that the stream has deleted, or that do not decode,
// are skipped. It resumes after NATS was unavailable.
func Follow[M any](
	ctx context.Context, c *Conn, t contract.Topic[M], from uint64, h func(context.Context, Delivery[M]) error,
) error {
	if t.Stream() == "" {
		return fmt.Errorf("follow %s: the topic has no stream", t.Subject())
	}
	if err := c.checkMayRead(t.Stream()); err != nil {
		return err
	}
	for {
		err := follow(ctx, c, t, &from, h)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // cancelled
		}
		var stop *handlerError
		if errors.As(err, &stop) {
			return stop.err
		}
		c.log.Log(ctx, lossLevel(err), "follower failed; resuming",
			telemetry.KeySubject, t.Subject(), "from", from, telemetry.KeyErr, err)
		_ = actor.Sleep(ctx, followRetry)
	}
}

// followRetry is the pause before a lost consumer is created again.
const followRetry = 250 * time.Millisecond

// heartbeat returns the interval of which two must pass in silence until a consumer counts as lost. An embedded server
// tells when it loses them.
func (c *Conn) heartbeat() jetstream.PullHeartbeat {
	if c.server != nil {
		return jetstream.PullHeartbeat(15 * time.Second)
	}
	return jetstream.PullHeartbeat(pingInterval)
}

// lossLevel is the level at which the loss of a consumer is logged. Heartbeats are also missed while this process gets
// no CPU time, and the connection itself warns of a server that is gone.
func lossLevel(err error) slog.Level {
	if errors.Is(err, jetstream.ErrNoHeartbeat) {
		return slog.LevelInfo
	}
	return slog.LevelWarn
}

// handlerError marks errors of the handler, which end Follow.
type handlerError struct{ err error }

func (e *handlerError) Error() string { return e.err.Error() }

func follow[M any](
	ctx context.Context, c *Conn, t contract.Topic[M], from *uint64, h func(context.Context, Delivery[M]) error,
) error {
	consumer, err := c.js.OrderedConsumer(ctx, t.Stream(), jetstream.OrderedConsumerConfig{
		FilterSubjects: []string{t.Subject()},
		DeliverPolicy:  jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:    max(1, *from),
	})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(256), c.heartbeat())
	if err != nil {
		return err
	}
	defer messages.Stop()
	// Next blocks, so it is stopped when the embedded server restarts its streams, or when ctx ends.
	defer c.server.afterRestart(messages.Stop)()
	defer context.AfterFunc(ctx, messages.Stop)()
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		meta, err := m.Metadata()
		if err != nil {
			return err
		}
		d := Delivery[M]{
			Subject: m.Subject(), Sequence: meta.Sequence.Stream, Attempt: 1, InProgress: func() error { return nil },
		}
		if err = read(ctx, c, t, m, &d.Message); err != nil && !errors.Is(err, ErrPoison) {
			return err
		}
		*from = d.Sequence + 1
		if err != nil {
			c.log.Error("stream message skipped", telemetry.KeySubject, m.Subject(), "sequence", d.Sequence,
				telemetry.KeyErr, err)
			c.metrics.handled(t.Subject(), BadRequest, 0)
			continue
		}
		started := time.Now()
		if err := actor.Safely(func() error { return h(ctx, d) }); err != nil {
			return &handlerError{err}
		}
		c.metrics.handled(t.Subject(), "ok", time.Since(started))
	}
}
