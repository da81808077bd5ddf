package bus

import (
	"cmp"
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

// followTimeouts is for how many timeouts of a request a follower tries to resume.
const followTimeouts = 3

var errDeliveryLost = errors.New("a message for the consumer was lost in transit")

// Follow calls h for the messages of a topic, in order and from a position on, until ctx ends (nil) or h fails. Each
// follower receives all messages, except for those that do not decode. The server stores no cursor.
//
// After an outage of NATS, Follow resumes only if the stream continues what it has read. Otherwise it returns
// ErrPositionLost. If the outage lasts for half a minute, it returns Unavailable.
func Follow[M any](
	ctx context.Context, c *Conn, t contract.Topic[M], from Position, h func(context.Context, Delivery[M]) error,
) error {
	if t.Stream() == "" {
		return fmt.Errorf("follow %s: the topic has no stream", t.Subject())
	}
	if err := c.checkMayRead(t.Stream()); err != nil {
		return err
	}
	f := &follower[M]{conn: c, topic: t, handle: h, position: from}
	for {
		err := f.follow(ctx)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // cancelled
		}
		if stop, ok := errors.AsType[*handlerError](err); ok {
			return stop.err
		}
		switch {
		case errors.Is(err, ErrPositionLost):
			return fmt.Errorf("follow %s: %w", t.Subject(), err)
		case f.failingSince.IsZero():
			f.failingSince = time.Now()
			c.log.Info("follower failed; resuming", telemetry.KeySubject, t.Subject(), telemetry.KeyErr, err)
		case time.Since(f.failingSince) > followTimeouts*c.timeout:
			return fmt.Errorf("follow %s: %w: %w", t.Subject(), Unavailable, err)
		}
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

// follower is the state of Follow. It uses no ordered consumer of the library, because that resumes unnoticed at its
// sequence number, in whichever stream has the name by then.
type follower[M any] struct {
	conn     *Conn
	topic    contract.Topic[M]
	handle   func(context.Context, Delivery[M]) error
	position Position
	// lastStored is when the stream stored the message before the position; zero until a message was read.
	lastStored time.Time
	// failingSince is zero if the follower has read a message since its last failure, or had none to read.
	failingSince time.Time
}

// follow creates a consumer, and reads it until that fails.
func (f *follower[M]) follow(ctx context.Context) error {
	connected, disconnect := context.WithCancel(ctx)
	defer disconnect()
	defer f.conn.disconnects.add(disconnect)()
	defer f.conn.server.afterRestart(disconnect)()
	consumer, err := f.createConsumer(connected)
	if err != nil {
		return err
	}
	defer f.deleteConsumer(ctx, consumer)
	// A consumer ends with its stream, so a check after its creation holds for all its messages.
	if err := f.checkPosition(connected); err != nil {
		return err
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(256), f.conn.heartbeat())
	if err != nil {
		return err
	}
	defer messages.Stop()
	for expected := uint64(1); ; expected++ {
		m, err := messages.Next(jetstream.NextContext(connected))
		if err != nil {
			return err
		}
		meta, err := m.Metadata()
		if err != nil {
			return err
		}
		if meta.Sequence.Consumer != expected {
			return errDeliveryLost
		}
		if err := f.receive(ctx, m, meta); err != nil {
			return err
		}
	}
}

// createConsumer creates a consumer that begins with the last message that was read, or else at the position.
func (f *follower[M]) createConsumer(ctx context.Context) (jetstream.Consumer, error) {
	if err := f.conn.Ready(); err != nil {
		return nil, err
	}
	start := max(1, f.position.Next)
	if !f.lastStored.IsZero() {
		start--
	}
	return f.conn.js.CreateConsumer(ctx, f.topic.Stream(), jetstream.ConsumerConfig{
		FilterSubject:     f.topic.Subject(),
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       start,
		AckPolicy:         jetstream.AckNonePolicy,
		InactiveThreshold: time.Minute,
		MemoryStorage:     true,
		Replicas:          1,
	})
}

// deleteConsumer waits only briefly, because the server also deletes an inactive consumer by itself.
func (f *follower[M]) deleteConsumer(ctx context.Context, consumer jetstream.Consumer) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), followRetry)
	defer cancel()
	_ = f.conn.js.DeleteConsumer(ctx, f.topic.Stream(), consumer.CachedInfo().Name)
}

func (f *follower[M]) checkPosition(ctx context.Context) error {
	span, err := SpanOf(ctx, f.conn, f.topic)
	if err != nil {
		return err
	}
	f.position.Generation = cmp.Or(f.position.Generation, span.Generation)
	if isUpToDate := max(1, span.First, f.position.Next) > span.Last; isUpToDate {
		f.failingSince = time.Time{}
	}
	return span.check(f.position)
}

// receive checks that a message continues what was read, and delivers it if it is new.
func (f *follower[M]) receive(ctx context.Context, m jetstream.Msg, meta *jetstream.MsgMetadata) error {
	sequence := meta.Sequence.Stream
	wasRead := sequence < f.position.Next
	switch {
	case wasRead && meta.Timestamp.Equal(f.lastStored):
		return nil
	case wasRead: // after a power cut or a restore, a stream uses its last sequence numbers again
		return fmt.Errorf("%w: message %d was replaced", ErrPositionLost, sequence)
	case sequence > f.position.Next: // the stream may have deleted old messages before a slow handler got to them
		if err := f.checkPosition(ctx); err != nil {
			return err
		}
	}
	if err := f.deliver(ctx, m, sequence); err != nil {
		return err
	}
	f.position.Next = sequence + 1
	f.lastStored = meta.Timestamp
	f.failingSince = time.Time{}
	return nil
}

func (f *follower[M]) deliver(ctx context.Context, m jetstream.Msg, sequence uint64) error {
	c := f.conn
	d := Delivery[M]{Subject: m.Subject(), Sequence: sequence, Attempt: 1, InProgress: func() error { return nil }}
	err := read(ctx, c, f.topic, m, &d.Message)
	if errors.Is(err, ErrPoison) {
		c.log.Error("stream message skipped", telemetry.KeySubject, m.Subject(), "sequence", sequence,
			telemetry.KeyErr, err)
		c.metrics.handled(f.topic.Subject(), BadRequest, 0)
		return nil
	}
	if err != nil {
		return err
	}
	started := time.Now()
	if err := actor.Safely(func() error { return f.handle(ctx, d) }); err != nil {
		return &handlerError{err}
	}
	c.metrics.handled(f.topic.Subject(), "ok", time.Since(started))
	return nil
}
