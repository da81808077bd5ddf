package connlimit

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// conn is one connection of a client.
type conn struct {
	net.Conn
	l      *Listener
	remote net.Addr
	since  time.Time
	first  *time.Timer // closes the connection if there is no complete request
	closed chan struct{}
	// ofProxy exempts the connection from the limits of one address, which all clients of a proxy would share.
	ofProxy bool

	// slots has the connection at index slot, and from counts the connections of its address. slots is nil
	// after Close. Listener.mu protects them.
	slots *slots
	slot  int
	from  *source

	// requested is set if the first request was complete before the server accepted. It is then the
	// server that has not replied in time. Listener.mu protects it.
	requested bool
	// early was read before the server accepted. frames is nil, except for HTTP/2 without TLS.
	// Only Read uses them.
	early  []byte
	frames *frames

	// active is the number of complete requests in flight.
	active atomic.Int32
	// completed is set after the first complete request.
	completed atomic.Bool
	// trusted connections are never closed for others: see Trust.
	trusted atomic.Bool
	// progress is the time from since until a request was last completed or ended.
	progress atomic.Int64
	// held is the size of incomplete requests in bytes.
	held atomic.Int64
	// released is set when held does not count any more.
	released atomic.Bool
	// sent is the number of bytes that the server has written.
	sent atomic.Int64

	once sync.Once
}

// Read implements net.Conn. It counts the received bytes and frames.
func (c *conn) Read(b []byte) (int, error) {
	n, err := c.receive(b)
	if c.frames == nil {
		if !c.l.http2.Load() {
			c.addHeldBytes(n) // until the request is complete
		}
		return n, err
	}
	tooFast, held, ok := c.frames.read(b[:n])
	if !ok {
		c.evict(reasonFlood)
		return 0, net.ErrClosed
	}
	pause(tooFast, c.closed)
	if held != 0 {
		c.addHeldBytes(held)
	}
	select {
	case <-c.closed: // the server must not handle requests of evicted connections
		return 0, net.ErrClosed
	default:
		return n, err
	}
}

// receive returns the early bytes that await has read, and after them reads from the network.
func (c *conn) receive(b []byte) (int, error) {
	if len(c.early) == 0 {
		return c.Conn.Read(b)
	}
	beginsPlainHTTP2 := c.frames == nil && c.l.http2.Load() && c.early[0] != tlsHandshake
	if beginsPlainHTTP2 {
		c.frames = newFrames(c)
	}
	n := copy(b, c.early)
	c.early = c.early[n:]
	if len(c.early) == 0 {
		c.early = nil // frees the buffer
	}
	return n, nil
}

// Write implements net.Conn.
func (c *conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(int64(n))
	return n, err
}

// RemoteAddr implements net.Conn. It always returns the same pointer, which identifies the
// connection of a call.
func (c *conn) RemoteAddr() net.Addr { return c.remote }

// Close implements net.Conn.
func (c *conn) Close() error {
	err := net.ErrClosed
	c.once.Do(func() {
		close(c.closed)
		c.first.Stop()
		c.l.remove(c)
		err = c.Conn.Close()
		c.release()
	})
	return err
}

// release ends the counting of incomplete requests.
func (c *conn) release() {
	c.released.Store(true)
	held := c.held.Swap(0)
	c.l.incomplete.Add(-held)
	if held > 0 {
		c.charge(c.l.abandonedBytes, int(held))
	}
}

// charge counts n for the address of the connection, and returns how long to delay it.
func (c *conn) charge(rates *Rates, n int) time.Duration {
	if c.ofProxy {
		return 0
	}
	return rates.charge(c.remote, n)
}

// evict closes a connection because of a limit.
func (c *conn) evict(reason string) {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // the kernel keeps no data
	}
	if c.Close() == nil {
		c.l.metrics.closed.WithLabelValues(c.l.name, reason).Inc()
	}
}

// addHeldBytes adds n bytes, which may be negative, to the incomplete requests. If all connections
// together exceed the limit, the one with the most is closed.
func (c *conn) addHeldBytes(n int) {
	if c.released.Load() {
		return
	}
	c.held.Add(int64(n))
	total := c.l.incomplete.Add(int64(n))
	if c.released.Load() { // meanwhile
		c.l.incomplete.Add(-c.held.Swap(0))
		return
	}
	if n > 0 && total > c.l.limits.Incomplete {
		c.l.evictLargest(c)
	}
}

// complete records that a request is complete.
func (c *conn) complete() {
	c.completed.Store(true)
	c.active.Add(1)
	c.touch()
}

// Authenticated is for servers of other protocols than gRPC and HTTP. It reports that the client of an accepted
// connection has shown its certificate. From then on the server limits what it receives, and the connection is not
// closed for others.
func Authenticated(accepted net.Conn) {
	if c, ok := accepted.(*conn); ok {
		c.trusted.Store(true)
		c.complete()
		c.addHeldBytes(-int(c.held.Load()))
		c.release()
	}
}

// end records that a complete request has ended.
func (c *conn) end() {
	c.active.Add(-1)
	c.touch()
}

func (c *conn) touch() { c.progress.Store(int64(time.Since(c.since))) }
