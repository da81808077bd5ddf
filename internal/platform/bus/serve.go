package bus

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
)

// Queue configures the queue of a subscription. Length is required.
type Queue struct {
	// Length is the maximum number of queued messages.
	Length int
	// DropOldest makes the oldest message of a full queue get the reply Busy, instead of the new one.
	DropOldest bool
	// Bytes is the maximum size of all queued messages; 0 is 64 MiB.
	Bytes int
	// Workers is the number of concurrent handlers; 0 is 1.
	Workers int
	// Batch is the maximum number of messages for one call of a batch handler; 0 is 256.
	Batch int
}

// Handler handles one request. The caller receives an *Error as it is, and any other error as
// Internal with its text. ctx ends at the caller's deadline.
type Handler[Req, Rep any] func(ctx context.Context, req Req) (Rep, error)

// BatchHandler handles a batch of requests. It must call Reply or Fail for each before it
// returns; otherwise the caller receives Internal. ctx ends at the last of their deadlines.
// The slice is reused: the handler must not keep it.
type BatchHandler[Req, Rep any] func(ctx context.Context, calls []*Call[Req, Rep])

// Call is one request of a batch.
type Call[Req, Rep any] struct {
	Request  Req
	Deadline time.Time

	in      *inbound
	rep     contract.Form[Rep]
	sub     *Subscription
	replied atomic.Bool
}

// Reply sends the reply. Only the first call of Reply or Fail has an effect.
func (c *Call[Req, Rep]) Reply(rep Rep) {
	if !c.replied.CompareAndSwap(false, true) {
		return
	}
	body, err := c.rep.Encode(&rep)
	if err != nil {
		c.sub.fail(c.in, &Error{Code: Internal, Text: "encode reply: " + err.Error()})
		return
	}
	c.sub.reply(c.in, &nats.Msg{Subject: c.in.msg.Reply, Data: body})
}

// Fail sends an error reply. Only the first call of Reply or Fail has an effect.
func (c *Call[Req, Rep]) Fail(err error) {
	if c.replied.CompareAndSwap(false, true) {
		c.sub.fail(c.in, asError(err))
	}
}

// Serve calls h for each request of an endpoint, until ctx ends or the subscription is drained.
// It returns when the server has the subscription.
func Serve[Req, Rep any](
	ctx context.Context, c *Conn, e contract.Endpoint[Req, Rep], q Queue, h Handler[Req, Rep],
) (*Subscription, error) {
	q.Batch = 1
	return ServeBatch(ctx, c, e, q, func(ctx context.Context, calls []*Call[Req, Rep]) {
		for _, call := range calls {
			if rep, err := h(ctx, call.Request); err != nil {
				call.Fail(err)
			} else {
				call.Reply(rep)
			}
		}
	})
}

// ServeBatch is Serve for a handler that handles up to q.Batch queued requests at once, for
// example with one SQL statement. With more than one worker, batches are concurrent.
func ServeBatch[Req, Rep any](
	ctx context.Context, c *Conn, e contract.Endpoint[Req, Rep], q Queue, h BatchHandler[Req, Rep],
) (*Subscription, error) {
	if e.Owner() != c.service {
		return nil, fmt.Errorf("serve %s: its owner is %s, not %s", e.Subject(), e.Owner(), c.service)
	}
	s := newSubscription(ctx, c, e.Subject(), q)
	s.urgent = e.Urgent()
	s.process = func(ctx context.Context, batch []*inbound) {
		calls := decodeCalls(s, e, batch)
		defer failUnanswered(s, calls)
		if len(calls) > 0 {
			h(ctx, calls)
		}
	}
	if err := s.start(e.Owner()); err != nil {
		return nil, err
	}
	return s, nil
}

func decodeCalls[Req, Rep any](s *Subscription, e contract.Endpoint[Req, Rep], batch []*inbound) []*Call[Req, Rep] {
	storage := make([]Call[Req, Rep], len(batch))
	calls := make([]*Call[Req, Rep], 0, len(batch))
	for i, in := range batch {
		call := &storage[i]
		call.in = in
		call.rep = e.Reply
		call.sub = s
		call.Deadline = in.deadline
		if err := e.Request.Decode(in.msg.Data, &call.Request); err != nil {
			call.Fail(Errorf(BadRequest, "%v", err))
			continue
		}
		calls = append(calls, call)
	}
	return calls
}

var errNoReply = errors.New("handler returned without a reply")

// failUnanswered sends error replies for requests without a reply, also after a panic.
func failUnanswered[Req, Rep any](s *Subscription, calls []*Call[Req, Rep]) {
	err := errNoReply
	if p := recover(); p != nil {
		err = errors.New("handler panicked")
		s.panicked(p)
	}
	for _, call := range calls {
		call.Fail(err)
	}
}
