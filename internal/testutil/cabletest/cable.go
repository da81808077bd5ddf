package cabletest

import (
	"context"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// Cable forwards TCP connections to an address.
type Cable struct {
	listener net.Listener
	to       string

	mu  sync.Mutex
	cut chan struct{}
}

// New returns a cable to a host:port for the time of the test.
func New(t testing.TB, to string) *Cable {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	c := &Cable{listener: l, to: to, cut: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() { c.accept(ctx, &group) })
	t.Cleanup(func() { stop(); _ = l.Close(); group.Wait() })
	return c
}

// Addr returns the address to which clients connect.
func (c *Cable) Addr() net.Addr { return c.listener.Addr() }

// Cut breaks all current connections: they stay open, but forward no more data. Later ones work.
func (c *Cable) Cut() {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.cut)
	c.cut = make(chan struct{})
}

func (c *Cable) accept(ctx context.Context, group *sync.WaitGroup) {
	for {
		near, err := c.listener.Accept()
		if err != nil {
			return
		}
		far, err := new(net.Dialer).DialContext(ctx, "tcp", c.to)
		if err != nil {
			_ = near.Close()
			continue
		}
		context.AfterFunc(ctx, func() {
			_ = near.Close()
			_ = far.Close()
		})
		c.mu.Lock()
		cut := c.cut
		c.mu.Unlock()
		group.Go(func() { forward(ctx, cut, near, far) })
		group.Go(func() { forward(ctx, cut, far, near) })
	}
}

func forward(ctx context.Context, cut <-chan struct{}, from, to net.Conn) {
	buffer := make([]byte, 1<<16)
	for {
		n, err := from.Read(buffer)
		select {
		case <-cut:
			<-ctx.Done() // nor is the end of the connection forwarded
			return
		default:
		}
		if err == nil {
			_, err = to.Write(buffer[:n])
		}
		if err != nil {
			_ = to.Close()
			return
		}
	}
}
