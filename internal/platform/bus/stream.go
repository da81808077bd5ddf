package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// EnsureStreams creates the streams, or updates their configuration. It requires the account
// of activation or of the supervisor. From then on the connection creates lost streams again,
// such as those in memory after a restart of NATS.
func EnsureStreams(ctx context.Context, c *Conn) error {
	if err := c.account.Publishes(contract.StreamRequests()[0]); err != nil {
		return err
	}
	// An embedded server has done this at its start. In nats-server 2.15.2, an update races with the creation of
	// consumers, which the other services request at the same time.
	if c.server == nil {
		if err := c.createStreams(ctx); err != nil {
			return err
		}
	}
	c.ensured.Store(true)
	return nil
}

func (c *Conn) createStreams(ctx context.Context) error {
	for _, cfg := range contract.Streams(c.replicas) {
		if _, err := c.js.CreateOrUpdateStream(ctx, cfg); err != nil {
			return fmt.Errorf("stream %s: %w", cfg.Name, markIfLeaderless(err))
		}
	}
	return nil
}

// NoSpaceForStreams reports whether the server has refused a stream that its disk cannot hold.
func NoSpaceForStreams(err error) bool { return hasCode(err, natsd.JSStorageResourcesExceededErr) }

// hasCode is for the errors of JetStream for which the client has no sentinel.
func hasCode(err error, code natsd.ErrorIdentifier) bool {
	refusal, ok := errors.AsType[*jetstream.APIError](err)
	return ok && refusal.ErrorCode == jetstream.ErrorCode(code)
}

// streamsInterval is the time between two checks for lost streams. A cluster can lose one without a reconnect.
const streamsInterval = 5 * time.Second

// restoreStreams creates lost streams again once EnsureStreams has succeeded, until ctx ends.
func (c *Conn) restoreStreams(ctx context.Context) error {
	failures := rate.Sometimes{Interval: 20 * time.Second} // the status needs several of them
	for range c.streamsInDoubt.Every(ctx, streamsInterval) {
		for c.ensured.Load() && c.nc.IsConnected() {
			err := c.createLostStreams(ctx)
			if err == nil || actor.Sleep(ctx, followRetry) != nil {
				break
			}
			failures.Do(func() { c.log.Warn("restoring streams failed", telemetry.KeyErr, err) })
		}
	}
	return nil
}

func (c *Conn) createLostStreams(ctx context.Context) error {
	var errs []error
	for _, cfg := range contract.Streams(c.replicas) {
		_, err := c.js.Stream(ctx, cfg.Name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			_, err = c.js.CreateStream(ctx, cfg)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("stream %s: %w", cfg.Name, err))
		}
	}
	return errors.Join(errs...)
}

// StreamMessage is a message for a stream.
type StreamMessage struct {
	// ID is the message id by which JetStream drops duplicates.
	ID string
	// Traceparent names the span that has caused the message; optional.
	Traceparent string
	contract.Outgoing
}

// Publish publishes messages to their streams, in order, and waits for the acknowledgements
// until ctx ends. It returns an error for each message; nil if its stream has stored it, now
// or before.
func (c *Conn) Publish(ctx context.Context, messages []StreamMessage) []error {
	ctx, cancel := c.deadline(ctx)
	defer cancel()
	return c.store(ctx, messages, copyInterval)
}

// store repeats the messages that are not acknowledged in time, with twice the time: the stream's leader may be
// frozen, or the connection was lost. The stream drops duplicates.
func (c *Conn) store(ctx context.Context, messages []StreamMessage, timeout time.Duration) []error {
	attempt, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if slices.ContainsFunc(messages, func(m StreamMessage) bool { return len(m.Body) > MaxInline }) {
		attempt = ctx // a repeat would begin with the first piece
	}
	errs := c.link.store(attempt, messages)
	if c.server != nil && cmp.Or(errs...) != nil {
		c.server.refused.Notify()
	}
	return c.storeAgain(ctx, messages, errs, min(2*timeout, time.Minute))
}

// errBeingStored means that a cluster is still replicating another copy of the message, which the relay of another
// replica or an earlier attempt has sent. That copy may yet be lost, so the message counts as not acknowledged.
var errBeingStored error = Errorf(DeadlineExceeded, "another copy of the message is still being stored")

// replicationShare is the part of an attempt's timeout for which it first waits for such a copy.
const replicationShare = 100

// storeAgain stores the messages that were not acknowledged, and replaces their errors.
func (c *Conn) storeAgain(ctx context.Context, messages []StreamMessage, errs []error, timeout time.Duration) []error {
	var again []StreamMessage
	var at []int
	for i, err := range errs {
		if errors.Is(err, DeadlineExceeded) {
			again = append(again, messages[i])
			at = append(at, i)
		}
	}
	if errors.Is(errors.Join(errs...), errBeingStored) {
		_ = actor.Sleep(ctx, timeout/replicationShare) // ctx is checked below
	}
	if len(again) > 0 && ctx.Err() == nil {
		for n, err := range c.store(ctx, again, timeout) {
			errs[at[n]] = err
		}
	}
	return errs
}

func (c natsTransport) store(ctx context.Context, messages []StreamMessage) []error {
	errs := make([]error, len(messages))
	acks := make([]jetstream.PubAckFuture, len(messages))
	for i := range messages {
		if errs[i] = c.account.Publishes(messages[i].Subject); errs[i] != nil {
			continue
		}
		m := &nats.Msg{Subject: messages[i].Subject, Data: messages[i].Body, Header: nats.Header{}}
		if errs[i] = c.storePieces(ctx, m); errs[i] == nil {
			putTraceparent(m, messages[i].Traceparent)
			acks[i], errs[i] = c.js.PublishMsgAsync(m, jetstream.WithMsgID(messages[i].ID))
		}
	}
	for i, ack := range acks {
		if errs[i] == nil {
			errs[i] = await(ctx, ack)
		}
		if errs[i] != nil {
			errs[i] = fmt.Errorf("publish %s: %w", messages[i].Subject, errs[i])
		}
	}
	return errs
}

func await(ctx context.Context, ack jetstream.PubAckFuture) error {
	select {
	case <-ack.Ok():
		return nil
	case err := <-ack.Err():
		if errors.Is(err, nats.ErrNoResponders) || errors.Is(err, jetstream.ErrNoStreamResponse) {
			return &Error{Code: Unavailable, Text: "no stream has the subject", class: errclass.JetStream}
		}
		if errors.Is(err, jetstream.ErrAsyncPublishTimeout) {
			return unconfirmed(err)
		}
		if errors.Is(err, nats.ErrDisconnected) {
			return Errorf(DeadlineExceeded, "%v", err)
		}
		if hasCode(err, natsd.JSStreamDuplicateMessageConflict) {
			return errBeingStored
		}
		return err
	case <-ctx.Done():
	}
	select { // it may have been acknowledged while publish waited for others
	case <-ack.Ok():
		return nil
	default:
		return unconfirmed(context.Cause(ctx))
	}
}

func unconfirmed(cause error) error {
	text := "JetStream has not confirmed the message: " + cause.Error()
	return &Error{Code: DeadlineExceeded, Text: text, class: errclass.JetStream}
}
