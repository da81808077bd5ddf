package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Config has the client's identity and the address of the server.
type Config struct {
	// Service is the name of the service. It is the queue group, and part of metric names.
	Service string
	// Server is an embedded server of this process; with it, URL is ignored.
	Server *Server
	// URL is one or more comma-separated nats:// or tls:// addresses. Beyond loopback they require verified TLS,
	// unless one ends with ?tls=disable.
	URL string
	// Credentials is a directory with key files from Keys.Write, or a NATS .creds file;
	// optional. It is read for each connection.
	Credentials string
	// RootCAs, CertFile and KeyFile are PEM files; optional. With any of them TLS is
	// required. They are read for each connection.
	RootCAs, CertFile, KeyFile string
	// Timeout is for requests whose context has no deadline; 0 is 10 s.
	Timeout time.Duration
	// Startup is how long after Connect other services may still be starting. In that time, a request that has no
	// responders waits for one until its deadline, unless its subject has had one. With a Startup, a request also
	// waits a moment for an owner that reconnects.
	Startup time.Duration
	// Ping is the interval of pings; after three without a reply the client reconnects. 0 is
	// 2 s, or a minute with an embedded server.
	Ping time.Duration
}

// Deps has the dependencies of a connection. Both are optional.
type Deps struct {
	Log      *slog.Logger
	Registry prometheus.Registerer
}

// Conn is a service's connection to the bus. It is safe for concurrent use.
type Conn struct {
	nc      *nats.Conn
	link    transport
	service string
	account contract.Account
	timeout time.Duration
	log     *slog.Logger
	metrics *metrics
	startup startup
	// repeats has the functions that make up for lost notifications after a reconnect.
	repeats sync.Map
	// denied is notified when the server has denied a subscription, and closed when the client has ended.
	denied, closed actor.Signal
	// reconnectErr is why the last attempt of this outage has failed. The client forgets that.
	reconnectErr atomic.Pointer[error]
	// repairs restore the subscriptions at an external server.
	repairs *actor.Group
	work    actor.Deadlines

	mu   sync.Mutex
	subs map[*Subscription]struct{}
}

// Connect connects to a server, whose max_payload must be at least NATS's default.
func Connect(cfg Config, deps Deps) (*Conn, error) {
	c, err := newConn(cfg, deps)
	if err != nil {
		return nil, err
	}
	c.link = natsTransport{c}
	cfg.Service = c.account.Service // whose key and inbox it uses
	nc, err := cfg.dial(c.options(cfg)...)
	if err != nil {
		return nil, fmt.Errorf("connect to nats: %w", err)
	}
	if err := checkMaxPayload(nc); err != nil {
		nc.Close()
		return nil, fmt.Errorf("connect to nats: %w", err)
	}
	c.nc = nc
	c.startRepairs(cfg)
	return c, nil
}

func checkMaxPayload(nc *nats.Conn) error {
	if limit := nc.MaxPayload(); limit < maxPayload {
		return fmt.Errorf("%w: the server's max_payload is %d, expected at least %d",
			nats.ErrMaxPayload, limit, maxPayload)
	}
	return nil
}

func (c *Conn) startRepairs(cfg Config) {
	repairs, ctx := actor.NewGroup(context.Background())
	c.repairs = repairs
	if cfg.Server != nil {
		return // an embedded server has fixed accounts
	}
	supervisor := actor.Supervisor{Log: c.log}
	repairs.Spawn(func() { supervisor.Supervise(ctx, "resubscribe", c.resubscribe) })
}

// newConn returns a connection without a transport.
func newConn(cfg Config, deps Deps) (*Conn, error) {
	account, ok := contract.AccountOf(cfg.Service)
	if !ok {
		return nil, fmt.Errorf("connect to nats: unknown service %q", cfg.Service)
	}
	c := &Conn{
		service: cfg.Service,
		account: account,
		timeout: cfg.Timeout,
		log:     deps.Log,
		subs:    make(map[*Subscription]struct{}),

		startup: startup{until: time.Now().Add(cfg.Startup), rejoin: min(cfg.Startup, maxRejoin)},
	}
	if c.timeout <= 0 {
		c.timeout = 10 * time.Second
	}
	if c.log == nil {
		c.log = slog.New(slog.DiscardHandler)
	}
	c.metrics = newMetrics(cfg.Service, c)
	if deps.Registry != nil {
		if err := deps.Registry.Register(c.metrics); err != nil {
			return nil, fmt.Errorf("bus metrics of %s: %w", cfg.Service, err)
		}
	}
	return c, nil
}

// Unreachable reports whether an error passes when NATS is repaired: no server runs, its name is not known yet, or it
// refuses the credentials or has dropped the connection.
func Unreachable(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return true
	}
	causes := []error{nats.ErrNoServers, nats.ErrAuthorization, nats.ErrConnectionClosed}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// Service returns the name of the connection's service.
func (c *Conn) Service() string { return c.service }

// Work returns the deadlines of the service's work. The connection enters each call of a handler, with the deadline of
// its request. The service may enter the steps of its actors.
func (c *Conn) Work() *actor.Deadlines { return &c.work }

// Ready returns nil while the connection is up.
func (c *Conn) Ready() error { return c.link.ready() }

func (c natsTransport) ready() error {
	s := c.nc.Status()
	if s == nats.CONNECTED {
		return nil
	}
	if err := c.nc.LastError(); err != nil { // such as an expired certificate
		return fmt.Errorf("nats is %s: %w", s, err)
	}
	if err := c.reconnectErr.Load(); err != nil {
		return fmt.Errorf("nats is %s: %w", s, *err)
	}
	return fmt.Errorf("nats is %s", s)
}

// Ping waits for a reply of the server. Unlike Ready, it notices a frozen server at once. ctx must have a deadline.
// It also fails if the limits of the server are too low for this connection.
func (c *Conn) Ping(ctx context.Context) error {
	if err := c.nc.FlushWithContext(ctx); err != nil {
		return fmt.Errorf("ping nats: %w", err)
	}
	// The client keeps this error until it reconnects, and lacks subscriptions for as long.
	if err := c.nc.LastError(); errors.Is(err, nats.ErrMaxSubscriptionsExceeded) {
		return err
	}
	return checkMaxPayload(c.nc) // the server may have been restarted with another limit
}

// Withdraw leaves all queue groups, so that other replicas get the requests, or joins them again.
func (c *Conn) Withdraw(withdrawn bool) {
	for _, s := range c.subscriptions() {
		if i, ok := s.interest.(*natsInterest); ok && i.group != "" {
			i.withdraw(withdrawn)
		}
	}
}

// Drain drains all subscriptions: see Subscription.Drain.
func (c *Conn) Drain(ctx context.Context) {
	var wg actor.Group
	for _, s := range c.subscriptions() {
		wg.Spawn(func() { s.Drain(ctx) })
	}
	wg.Join()
}

// DrainAll drains subscriptions: see Subscription.Drain, whose context ends after ten seconds.
func DrainAll(subs []*Subscription) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	var wg actor.Group
	for _, s := range subs {
		wg.Spawn(func() { s.Drain(ctx) })
	}
	wg.Join()
}

// Close cancels all handlers, flushes buffered messages and disconnects. It returns after the
// handlers.
func (c *Conn) Close() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	c.Drain(ctx)
	c.link.close()
}

func (c natsTransport) close() {
	_ = c.nc.FlushTimeout(time.Second)
	c.nc.Close()
	c.repairs.Stop()
}

func (c *Conn) subscriptions() []*Subscription {
	c.mu.Lock()
	defer c.mu.Unlock()
	subs := make([]*Subscription, 0, len(c.subs))
	for s := range c.subs {
		subs = append(subs, s)
	}
	return subs
}

// deadline adds the default timeout to a context without a deadline.
func (c *Conn) deadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, c.timeout)
}
