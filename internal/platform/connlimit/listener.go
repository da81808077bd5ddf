package connlimit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Listener is a net.Listener with limits for its connections.
type Listener struct {
	net.Listener
	name    string
	limits  Options
	proxies Proxies
	metrics *Metrics
	// http2 is set for a gRPC server.
	http2 atomic.Bool
	// peers has the connections by the pointer of their remote address.
	peers sync.Map
	// incomplete is the size of all incomplete requests in bytes.
	incomplete atomic.Int64
	// floods limits HTTP/2 frames without a request, by address.
	floods *Rates
	// abandonedBytes limits the bytes of requests that were incomplete when their connections closed, by
	// address.
	abandonedBytes *Rates
	// acceptRate limits Accept, which is its only user.
	acceptRate *rate.Limiter

	closed chan struct{}
	close  func()
	// arrived has a value if there may be connections in complete or partial.
	arrived actor.Signal

	mu sync.Mutex
	// waiting has the connections before Accept, served those after it.
	waiting, served *slots
	// complete has the waiting connections with a complete request, partial those with a part of a long
	// one. single has complete ones whose addresses had no other connection in waiting: they do not
	// wait for the connections of a flood.
	single, complete, partial ready
	// broken is the error with which the listener ended.
	broken error
}

// Listen listens on a TCP address. name is a label of its metrics.
func Listen(ctx context.Context, address, name string, limits Limits, metrics *Metrics) (*Listener, error) {
	return ListenWith(ctx, address, name, Options{Limits: limits}, metrics)
}

// ListenWith is Listen with further options.
func ListenWith(ctx context.Context, address, name string, limits Options, metrics *Metrics) (*Listener, error) {
	// Servers have their own keepalives. This saves four system calls for each connection.
	config := net.ListenConfig{KeepAlive: -1, Control: deferAccept}
	raw, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return Wrap(raw, name, limits, metrics)
}

// Wrap is ListenWith for an open listener, such as a Unix socket. If it fails, it closes that listener.
func Wrap(raw net.Listener, name string, limits Options, metrics *Metrics) (*Listener, error) {
	lacksLimit := limits.Connections <= 0 || limits.PerAddress <= 0 || limits.Request <= 0
	if lacksLimit {
		return nil, errors.Join(errors.New("connection limits must be positive"), raw.Close())
	}
	proxies, err := ParseProxies(limits.TrustedProxies)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("trusted proxies: %w", err), raw.Close())
	}
	limits.FirstRequest = cmp.Or(limits.FirstRequest, time.Minute)
	limits.Incomplete = cmp.Or(limits.Incomplete, 64<<20)
	waiting := 2 * limits.Connections
	l := &Listener{
		Listener: raw, name: name, limits: limits, proxies: proxies,
		metrics: metrics, acceptRate: rate.NewLimiter(acceptedPerSecond, acceptedBurst),
		floods: NewRates(floodPerSecond, floodBurst), abandonedBytes: NewRates(leftPerSecond, leftBurst),
		closed:  make(chan struct{}),
		waiting: newSlots(waiting, waiting), served: newSlots(limits.Connections, limits.PerAddress),
	}
	l.close = sync.OnceFunc(func() { close(l.closed) })
	actor.Detach(l.run, l.end)
	return l, nil
}

// run accepts until the listener is closed.
func (l *Listener) run() error {
	processFiles.join(l)
	defer processFiles.leave(l)
	for {
		raw, err := l.Listener.Accept()
		if err == nil {
			l.admit(raw)
			continue
		}
		var transient interface{ Temporary() bool }
		temporary := errors.As(err, &transient) && transient.Temporary()
		if errors.Is(err, net.ErrClosed) || !temporary {
			return err
		}
		if c := l.leastUseful(); c != nil { // the process has no files left
			c.evict(reasonFiles)
		}
		pause(5*time.Millisecond, l.closed)
	}
}

// admit adds a new connection to waiting.
func (l *Listener) admit(raw net.Conn) {
	c := &conn{Conn: raw, l: l, remote: raw.RemoteAddr(), since: time.Now(), closed: make(chan struct{})}
	c.ofProxy = l.proxies.containsAddr(c.remote)
	// The timer gets its real duration below, so that it cannot fire before the connection is registered.
	c.first = time.AfterFunc(math.MaxInt64, func() {
		if !c.completed.Load() {
			c.evict(reasonSilent)
		}
	})
	l.metrics.open.WithLabelValues(l.name).Inc()
	l.peers.Store(c.remote, c)
	l.mu.Lock()
	victim, reason := l.waiting.add(c)
	l.mu.Unlock()
	if victim != nil {
		victim.evict(reason)
	}
	c.first.Reset(l.limits.FirstRequest)
	processFiles.enforce()
	actor.Detach(func() error { c.await(); return nil }, func(panicked error) {
		if panicked != nil {
			l.end(panicked) // the server fails, and its supervisor restarts it
		}
	})
}

// end makes Accept return err.
func (l *Listener) end(err error) {
	l.mu.Lock()
	l.broken = err
	l.mu.Unlock()
	l.close()
}

// ready has connections in the order of their requests. Some may be closed.
type ready []*conn

func (r *ready) add(c *conn, most int) {
	if *r = append(*r, c); len(*r) > 2*most {
		*r = slices.DeleteFunc(*r, func(c *conn) bool { return c.slots == nil })
	}
}

// take removes and returns one of the latest connections: it takes it from the address with the fewest
// connections; nil if there is none.
func (r *ready) take() *conn {
	for len(*r) > 0 {
		at := -1
		latest := max(0, len(*r)-sampleSize)
		for i := len(*r) - 1; i >= latest; i-- {
			c := (*r)[i]
			isBestSoFar := c.slots != nil && (at < 0 || c.from.connections < (*r)[at].from.connections)
			if isBestSoFar {
				at = i
			}
		}
		// A connection without slots is closed. If that holds for the whole sample, it is dropped.
		if at < 0 {
			*r = slices.Delete(*r, latest, len(*r))
			continue
		}
		c := (*r)[at]
		*r = slices.Delete(*r, at, at+1)
		return c
	}
	return nil
}

// enqueue makes a connection available to Accept.
func (l *Listener) enqueue(c *conn, requested bool) {
	l.mu.Lock()
	c.requested = requested
	switch {
	case !requested:
		l.partial.add(c, l.waiting.most)
	case c.from.connections == 1:
		l.single.add(c, l.waiting.most)
	default:
		l.complete.add(c, l.waiting.most)
	}
	l.mu.Unlock()
	l.arrived.Notify()
}

// Accept implements net.Listener. It returns connections that have sent data, with a limited rate,
// so that setting them up does not delay other work.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		// Spending nothing returns how long it takes to pay for the connections that were accepted before.
		pause(spend(l.acceptRate, time.Now(), 0), l.closed)
		if c, victim, reason := l.next(); c != nil {
			l.acceptRate.Reserve()
			if victim != nil {
				victim.evict(reason)
			}
			if victim != c {
				return c, nil
			}
			continue
		}
		select {
		case <-l.arrived.C():
		case <-l.closed:
			l.mu.Lock()
			defer l.mu.Unlock()
			return nil, cmp.Or(l.broken, net.ErrClosed)
		}
	}
}

// next moves a connection from waiting to served and returns it; nil if none is ready. victim must
// be closed for it.
func (l *Listener) next() (c, victim *conn, reason string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range []*ready{&l.single, &l.complete, &l.partial} {
		if c = r.take(); c != nil {
			break
		}
	}
	if c == nil {
		return nil, nil, ""
	}
	l.waiting.remove(c)
	victim, reason = l.served.add(c)
	return c, victim, reason
}

// remove removes a closed connection.
func (l *Listener) remove(c *conn) {
	l.metrics.open.WithLabelValues(l.name).Dec()
	l.peers.Delete(c.remote)
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.slots != nil {
		c.slots.remove(c)
	}
}

// evictLargest closes the connection with the most bytes of incomplete requests, if all together
// have too many; latest, if it is one of several, so that a reconnect has no advantage.
func (l *Listener) evictLargest(latest *conn) {
	l.mu.Lock()
	if l.incomplete.Load() <= l.limits.Incomplete {
		l.mu.Unlock()
		return
	}
	var most *conn
	for _, c := range l.served.all {
		if c.trusted.Load() {
			continue
		}
		holdsMost := most == nil || c.held.Load() > most.held.Load() || c == latest && c.held.Load() == most.held.Load()
		if holdsMost {
			most = c
		}
	}
	if most != nil {
		most.release() // now, so that no other connection is closed for the same bytes
	}
	l.mu.Unlock()
	if most != nil {
		most.evict(reasonIncomplete)
	}
}

// Close implements net.Listener. It closes connections that were not accepted.
func (l *Listener) Close() error {
	err := l.Listener.Close()
	l.close()
	l.mu.Lock()
	waiting := slices.Clone(l.waiting.all)
	l.mu.Unlock()
	for _, c := range waiting {
		_ = c.Close()
	}
	return err
}
