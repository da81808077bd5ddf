package bus

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"go.opentelemetry.io/otel/trace"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// budgetHeader has the time until the deadline in microseconds.
const budgetHeader = "Smeshery-Budget-Us"

// Request sends a request and returns the reply; ctx is its deadline. Errors of the bus and of
// the service unwrap to a Code.
func Request[Req, Rep any](ctx context.Context, c *Conn, e contract.Endpoint[Req, Rep], req Req) (rep Rep, err error) {
	span := c.startSpan(ctx, trace.SpanKindClient, e.Subject())
	defer func() {
		span.End(errorCode(err))
		if !errors.Is(err, errStarting) {
			c.metrics.called(e.Subject(), err)
		}
	}()
	if err := c.account.Publishes(e.Subject()); err != nil {
		return rep, err
	}
	ctx, cancel := c.deadline(ctx)
	defer cancel()
	m := withProtocol(&nats.Msg{Subject: e.Subject()})
	putTraceparent(m, tracing.Traceparent(span.Attach(ctx)))
	if m.Data, err = e.Request.Encode(&req); err != nil {
		return rep, fmt.Errorf("request %s: %w", e.Subject(), err)
	}
	reply, err := c.exchange(ctx, e.Owner(), m, e.Urgent())
	if err != nil {
		return rep, callError(e.Subject(), err)
	}
	if err := e.Reply.Decode(reply, &rep); err != nil {
		var zero Rep
		return zero, fmt.Errorf("reply of %s: %w", e.Subject(), err)
	}
	return rep, nil
}

// exchange sends a request of any size, and returns the body of its reply.
func (c *Conn) exchange(ctx context.Context, owner string, m *nats.Msg, urgent bool) ([]byte, error) {
	if len(m.Data) > MaxInline {
		withdraw, err := c.offerBody(owner, m, func() {})
		if err != nil {
			return nil, err
		}
		defer withdraw()
	}
	request := c.request
	if urgent {
		request = c.requestUrgently
	}
	reply, err := request(ctx, m)
	if err != nil {
		return nil, err
	}
	if protocolOf(reply) != version.Protocol() {
		return nil, ProtocolError(protocolOf(reply), owner, c.service)
	}
	if e := getError(reply); e != nil {
		return nil, e
	}
	return c.readReply(ctx, reply)
}

// request sends a request, and repeats it while its owner may be starting. That is safe: nothing has received it.
func (c *Conn) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	for repeated := false; ; repeated = true {
		if at, ok := ctx.Deadline(); ok {
			m.Header[budgetHeader] = []string{strconv.FormatInt(time.Until(at).Microseconds(), 10)}
		}
		reply, err := c.link.request(ctx, m)
		switch {
		case err == nil:
			c.startup.replied(m.Subject)
			return reply, nil
		case repeated && ctx.Err() != nil && c.startup.mayBeStarting(m.Subject):
			return nil, errStarting
		case !errors.Is(err, nats.ErrNoResponders) || !c.startup.awaits(m.Subject):
			return nil, err
		case actor.Sleep(ctx, startupPoll) != nil:
			return nil, errStarting
		}
	}
}

func (c natsTransport) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	return c.nc.RequestMsgWithContext(ctx, m)
}
