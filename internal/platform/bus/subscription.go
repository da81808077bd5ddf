package bus

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// inbound is a received message.
type inbound struct {
	msg      *nats.Msg
	arrived  time.Time
	deadline time.Time
	// span lasts until the reply, so it includes the time in the queue.
	span tracing.Span
}

// Subscription is a served endpoint or a subscribed topic.
type Subscription struct {
	conn    *Conn
	subject string
	queue   Queue
	// senders are the inbox prefixes of the services that may use the subject.
	senders []string
	box     *mailbox
	process func(context.Context, []*inbound)
	// wake, if set, is called for each message in place of the queue.
	wake func()

	ctx      context.Context //nolint:containedctx // of handlers; ends with the context of Serve or Drain
	abort    context.CancelFunc
	interest interest
	workers  actor.Group
	// started counts the workers, and idle counts the workers that wait for a message.
	started, idle atomic.Int64
	// arriving is the size of the large requests that are not in the queue yet.
	arriving atomic.Int64
	drain    sync.Once
	// unanswered has the ids of the requests that are queued or being handled, if the endpoint is urgent.
	urgent     bool
	unanswered sync.Map
	// forbidden logs only the first message of a service that may not use the subject.
	forbidden sync.Once
	// otherProtocol limits the log of the messages of other releases.
	otherProtocol rate.Sometimes
}

func newSubscription(ctx context.Context, c *Conn, subject string, q Queue) *Subscription {
	q.Bytes = cmp.Or(q.Bytes, 64<<20)
	q.Batch = cmp.Or(q.Batch, 256)
	q.Workers = max(1, q.Workers)
	s := &Subscription{conn: c, subject: subject, queue: q, senders: contract.Senders(subject), box: newMailbox(q)}
	s.otherProtocol.Interval = 20 * time.Second // the status needs several lines
	s.ctx, s.abort = context.WithCancel(ctx)
	return s
}

// start subscribes, as a member of the queue group if that is not empty. It returns when the
// server has the subscription.
func (s *Subscription) start(group string) error {
	if err := s.conn.account.Subscribes(s.subject); err != nil {
		s.abort()
		return err
	}
	var err error
	if s.interest, err = s.conn.link.subscribe(s, group); err != nil {
		s.abort()
		return fmt.Errorf("serve %s: %w", s.subject, err)
	}
	s.conn.mu.Lock()
	s.conn.subs[s] = struct{}{}
	s.conn.mu.Unlock()
	s.addWorker()
	context.AfterFunc(s.ctx, func() {
		s.interest.end()
		s.box.close()
	})
	return nil
}

// receive adds a message to the queue. It runs in the goroutine of the NATS client.
func (s *Subscription) receive(m *nats.Msg) {
	if !s.allowed(m) {
		s.conn.metrics.handled(s.subject, Forbidden, 0)
		s.forbidden.Do(func() {
			s.conn.log.Error("message dropped: its sender may not use the subject; further ones are only counted",
				telemetry.KeySubject, s.subject, "reply", m.Reply)
		})
		return
	}
	if s.refuseOtherProtocol(m) {
		return
	}
	if s.wake != nil {
		s.wake()
		s.conn.metrics.handled(s.subject, "ok", 0)
		return
	}
	if s.isCopy(m) {
		return
	}
	in := &inbound{msg: m, arrived: time.Now()}
	in.span = s.conn.continueTrace(trace.SpanKindServer, s.subject, m.Header)
	budget := s.conn.timeout
	if us, err := strconv.ParseInt(firstHeader(m.Header, budgetHeader), 10, 64); err == nil {
		budget = min(time.Duration(us)*time.Microsecond, time.Hour)
	}
	in.deadline = in.arrived.Add(budget)
	if byReference(m) {
		s.receiveLarge(in)
	} else {
		s.enqueue(in)
	}
}

func (s *Subscription) enqueue(in *inbound) {
	refused, why := s.box.add(in)
	for _, in := range refused {
		s.fail(in, why)
	}
	if len(refused) > 0 && why.Code == Busy {
		health.Of(s.conn.log).Within(5 * time.Minute).Event(health.Finding{
			Code: health.Overloaded, Value: float64(len(refused)),
			Subject: "{service} had no room for {count} " + s.subject + " {message|messages}",
		})
	}
}

// allowed reports whether the sender may use the subject. The server checks this only for its clients, and an
// external server may have features that send messages on a client's behalf. Those have no inbox as their reply
// subject.
func (s *Subscription) allowed(m *nats.Msg) bool {
	return slices.ContainsFunc(s.senders, func(inbox string) bool { return strings.HasPrefix(m.Reply, inbox) })
}

// addWorker starts a worker, unless there are enough. Most queues never need all of theirs.
func (s *Subscription) addWorker() {
	if s.started.Add(1) <= int64(s.queue.Workers) {
		restarts := actor.Supervisor{Log: s.conn.log}
		s.workers.Spawn(func() { restarts.Supervise(s.ctx, s.subject, s.work) })
	}
}

func (s *Subscription) work(context.Context) error {
	for {
		s.idle.Add(1)
		batch := s.box.take()
		if len(batch) == 0 {
			return nil
		}
		if s.idle.Add(-1) == 0 {
			s.addWorker()
		}
		s.handle(batch)
	}
}

// handle passes messages to the handler, except those whose deadline has passed.
func (s *Subscription) handle(batch []*inbound) {
	if s.ctx.Err() != nil {
		for _, in := range batch {
			s.fail(in, &Error{Code: Draining, Text: "service is stopping"})
		}
		return
	}
	now := time.Now()
	pending := batch[:0:0]
	latestDeadline := now
	var spans tracing.Batch
	for _, in := range batch {
		if !in.deadline.After(now) {
			s.fail(in, &Error{Code: DeadlineExceeded, Text: "expired in the queue"})
			continue
		}
		if in.deadline.After(latestDeadline) {
			latestDeadline = in.deadline
		}
		pending = append(pending, in)
		spans.Add(in.span)
	}
	if len(pending) == 0 {
		return
	}
	ctx, cancel := context.WithDeadline(s.ctx, latestDeadline)
	defer cancel()
	end := s.conn.work.Begin(s.subject, latestDeadline.Sub(now))
	defer end()
	s.process(spans.Parent.Attach(ctx), pending)
}

// Drain unsubscribes and returns when all queued messages are handled, and large replies are
// read. If ctx ends first, running handlers are cancelled, and queued requests get the reply
// Draining. It may be called more than once.
func (s *Subscription) Drain(ctx context.Context) {
	stop := context.AfterFunc(ctx, s.abort)
	defer stop()
	s.drain.Do(func() {
		s.interest.leave(ctx)
		s.box.close()
	})
	s.workers.Join()
	s.abort()
	s.conn.mu.Lock()
	delete(s.conn.subs, s)
	s.conn.mu.Unlock()
}

// fail sends an error reply, unless the message is a notification.
func (s *Subscription) fail(in *inbound, e *Error) {
	if e.Code == Internal { // many callers retry in silence
		s.conn.log.Warn("handling a request failed", telemetry.KeySubject, s.subject, telemetry.KeyErr, e)
	}
	m := &nats.Msg{Subject: in.msg.Reply}
	putError(m, e)
	in.span.End(string(e.Code))
	s.send(in, m, e.Code)
}

func (s *Subscription) reply(in *inbound, m *nats.Msg) {
	if len(m.Data) > MaxInline {
		if err := s.offerReply(in, m); err != nil {
			s.fail(in, asError(err))
			return
		}
	}
	in.span.End("")
	s.send(in, m, "ok")
}

func (s *Subscription) send(in *inbound, m *nats.Msg, code Code) {
	if s.urgent {
		defer s.unanswered.Delete(firstHeader(in.msg.Header, idHeader))
	}
	s.conn.metrics.handled(s.subject, code, time.Since(in.arrived))
	if strings.HasSuffix(m.Subject, noReply) {
		return
	}
	if err := s.conn.link.send(withProtocol(m)); err != nil {
		s.conn.log.Warn("sending a reply failed", telemetry.KeySubject, s.subject, telemetry.KeyErr, err)
	}
}

func (s *Subscription) panicked(p any) {
	s.conn.metrics.panics.WithLabelValues(s.subject).Inc()
	health.Of(s.conn.log).Event(health.Finding{
		Code: health.HandlerPanicked, Subject: s.subject, Err: fmt.Errorf("%v", p),
	})
	s.conn.log.Error("handler panicked", telemetry.KeySubject, s.subject, "panic", p, "stack", string(debug.Stack()))
}
