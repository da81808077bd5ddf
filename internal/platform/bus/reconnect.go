package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errtext"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Client and server detect dead connections with pings. With the defaults of NATS that would
// take minutes, during which messages are lost.
const (
	pingInterval = 2 * time.Second
	maxPings     = 2 // outstanding
)

// reconnectPause is the time between two rounds of attempts with all servers.
const reconnectPause = 250 * time.Millisecond

func (c *Conn) options(cfg Config) []nats.Option {
	if cfg.Server != nil { // there is no other server to turn to
		cfg.Ping = cmp.Or(cfg.Ping, time.Minute)
	}
	failures := &rate.Sometimes{Interval: 10 * time.Second}
	return []nats.Option{
		nats.Name(cfg.Service),
		nats.CustomInboxPrefix(contract.InboxOf(cfg.Service)),
		nats.MaxReconnects(-1),
		nats.IgnoreAuthErrorAbort(),
		nats.CustomReconnectDelay(reconnectDelay),
		nats.PingInterval(cmp.Or(cfg.Ping, pingInterval)),
		nats.MaxPingsOutstanding(maxPings),
		nats.ErrorHandler(c.onError),
		nats.DisconnectErrHandler(c.onDisconnect),
		nats.ReconnectErrHandler(func(_ *nats.Conn, err error) {
			c.reconnectErr.Store(&err)
			failures.Do(func() { c.log.Warn("nats disconnected; reconnecting", telemetry.KeyErr, err) })
		}),
		nats.ReconnectHandler(c.onReconnect),
		nats.ClosedHandler(func(*nats.Conn) { c.closed.Notify() }),
	}
}

// reconnectDelay has no pause in the first round, because a server that has revoked a key accepts the new key at once.
func reconnectDelay(round int) time.Duration {
	if round == 1 {
		return 0
	}
	return reconnectPause
}

func (c *Conn) onError(nc *nats.Conn, sub *nats.Subscription, err error) {
	isOverLimit := errors.Is(err, nats.ErrMaxSubscriptionsExceeded)
	if isOverLimit || errors.Is(err, nats.ErrPermissionViolation) {
		c.metrics.denied.Inc()
		// A single denial may be the reply to a request with a forged reply subject. The window is longer than the
		// pause between the retries of any service.
		denials := health.Of(c.log).Tolerating(2).Within(2 * time.Minute)
		denials.Event(health.Finding{Code: health.NATSDeniesAccess, Err: err})
		if isOverLimit || errtext.SubscriptionDenied(err) {
			c.denied.Notify()
		}
	}
	if !nc.IsConnected() {
		return // failed attempts to reconnect have a log line with a limited rate
	}
	subject := ""
	if sub != nil {
		subject = sub.Subject
	}
	c.log.Warn("nats error", telemetry.KeySubject, subject, telemetry.KeyErr, err)
}

func (c *Conn) onDisconnect(_ *nats.Conn, err error) {
	if err != nil {
		c.log.Warn("nats disconnected; reconnecting", telemetry.KeyErr, err)
	}
}

// onReconnect restores what the server may have lost while the connection was down.
func (c *Conn) onReconnect(nc *nats.Conn) {
	c.reconnectErr.Store(nil)
	c.log.Info("nats reconnected", "server", nc.ConnectedUrlRedacted())
	c.repeatLostNotifications()
}

func (c *Conn) repeatLostNotifications() {
	for _, repeat := range c.repeats.Range {
		repeat.(func())()
	}
}

// resubscribe reconnects some time after the server has denied a subscription, until ctx ends. Only a new connection
// sends the subscriptions again, so they would stay silent after the server's accounts have been corrected.
// A reconnect fails the requests in flight, so the pauses grow while the denials go on.
func (c *Conn) resubscribe(ctx context.Context) error {
	backoff := actor.Backoff{Initial: c.timeout, Max: 5 * time.Minute, ResetAfter: time.Minute}
	var reconnected time.Time
	for denials := 1; c.denied.Sleep(ctx, actor.Never) == nil; denials++ {
		if time.Since(reconnected) > backoff.ResetAfter {
			denials = 1
		}
		if backoff.Sleep(ctx, denials) != nil {
			break
		}
		reconnected = time.Now()
		select {
		case <-c.denied.C(): // this reconnect also repeats the subscriptions that were denied meanwhile
		default:
		}
		_ = c.nc.ForceReconnect() // fails only if it is closed
	}
	return nil //nolint:nilerr // cancelled
}

// Closed receives when the connection has ended for good, for one receiver. Without a call of Close, that means that
// the client has given up, as it does after an error of the server that it does not know.
func (c *Conn) Closed() <-chan struct{} { return c.closed.C() }

// Err returns why the connection has ended for good, or nil. The error unwraps to Unavailable.
func (c *Conn) Err() error {
	if c.nc == nil || !c.nc.IsClosed() {
		return nil
	}
	return fmt.Errorf("%w: %w", Unavailable, c.Ready())
}
