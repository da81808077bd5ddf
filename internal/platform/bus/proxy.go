package bus

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// Proxy takes the place of NATS for a process that may not reach it. It carries requests and notifications of any size
// that it allows, and its process serves no endpoints. Each of its errors is an *Error.
type Proxy interface {
	// Request sends a request or a notification, and returns the reply.
	Request(ctx context.Context, subject string, body []byte) ([]byte, error)
	// Follow calls connected, and then receive for each notification, until ctx ends or the connection is lost.
	Follow(ctx context.Context, connected func(), receive func(subject string, body []byte)) error
	Close()
}

var errNotConnected = &Error{Code: Unavailable, Text: "not connected yet"}

var proxyBackoff = actor.Backoff{Initial: 100 * time.Millisecond, Max: 2 * time.Second}

// proxyTransport implements transport. Its Memory passes notifications to the subscriptions of the connection.
type proxyTransport struct {
	memoryTransport
	proxy     Proxy
	following *actor.Group

	mu sync.Mutex
	// failure is why the proxy is not connected; nil if it is.
	failure error
}

func (c *Conn) connectProxy(proxy Proxy) {
	t := &proxyTransport{memoryTransport: memoryTransport{NewMemory(), c}, proxy: proxy, failure: errNotConnected}
	c.link = t
	c.proxied = true
	following, ctx := actor.NewGroup(context.Background())
	t.following = following
	following.Spawn(func() { t.follow(ctx) })
}

// follow receives notifications until ctx ends, and connects again whenever that fails.
func (t *proxyTransport) follow(ctx context.Context) {
	failures := 0
	connected := func() {
		failures = 0
		t.setFailure(nil)
		t.conn.log.Info("connected to the node")
		t.conn.repeatLostNotifications()
	}
	for {
		err := t.proxy.Follow(ctx, connected, t.deliver)
		if ctx.Err() != nil {
			return
		}
		t.logIfNew(err)
		t.setFailure(err)
		failures++
		_ = proxyBackoff.Sleep(ctx, failures) // Follow checks ctx
	}
}

// IsRefusal reports whether an error means that the node does not accept this process. The connection logs that.
func IsRefusal(err error) bool { return errors.Is(err, Forbidden) || errors.Is(err, OtherProtocol) }

// logIfNew logs the beginning of an outage, and a refusal, which does not pass by itself.
func (t *proxyTransport) logIfNew(err error) {
	last := t.ready()
	wasRefused := IsRefusal(last)
	switch isRefused := IsRefusal(err); {
	case isRefused && !wasRefused:
		t.conn.log.Error("the node refuses this process", telemetry.KeyErr, err)
	case last == nil, errors.Is(last, errNotConnected), wasRefused && !isRefused:
		t.conn.log.Warn("not connected to the node; retrying", telemetry.KeyErr, err)
	}
}

func (t *proxyTransport) setFailure(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failure = err
}

func (t *proxyTransport) deliver(subject string, body []byte) {
	t.Memory.mu.Lock()
	subscriptions := t.subs[subject]
	t.Memory.mu.Unlock()
	for _, s := range subscriptions {
		// The other side of the proxy has checked the sender, and the proxy has checked the protocol.
		s.receive(withProtocol(&nats.Msg{Subject: subject, Reply: s.senders[0] + noReply[1:], Data: body}))
	}
}

func (t *proxyTransport) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	ctx = tracing.WithTraceparent(ctx, firstHeader(m.Header, tracing.Header)) // a proxy gets no headers
	body, err := t.proxy.Request(ctx, m.Subject, m.Data)
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return withProtocol(&nats.Msg{Data: body}), err
}

func (t *proxyTransport) send(m *nats.Msg) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := t.proxy.Request(ctx, m.Subject, m.Data)
	return err
}

func (t *proxyTransport) ready() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.failure
}

func (t *proxyTransport) close() {
	t.following.Stop()
	t.proxy.Close()
}
