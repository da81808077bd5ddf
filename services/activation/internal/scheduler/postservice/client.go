package postservice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

var errClosed = errors.New("client closed")

// errUnasked closes a connection that sends without a request.
var errUnasked = errors.New("response without a request")

// client is one connection. Its requests are serial.
type client struct {
	stream pb.PostService_RegisterServer
	number int64
	// requestLock is held by the request in progress.
	requestLock chan struct{}
	// responses has room for the response of the request in progress.
	responses chan *pb.ServiceResponse
	closed    chan struct{}
	// registration is nil until the connection has sent its metadata.
	registration *tasks.Connection
	// proved is set once a proof was verified, provingSince when the first one is requested.
	proved       atomic.Bool
	provingSince atomic.Pointer[time.Time]

	mu  sync.Mutex
	err error
	// pending is set while a request has no response.
	pending bool
}

func newClient(stream pb.PostService_RegisterServer, number int64) *client {
	return &client{
		stream: stream, number: number, requestLock: make(chan struct{}, 1),
		responses: make(chan *pb.ServiceResponse, 1),
		closed:    make(chan struct{}),
	}
}

// receive delivers responses, and returns why the connection must be closed.
func (c *client) receive() error {
	for {
		r, err := c.stream.Recv()
		switch {
		case errors.Is(err, io.EOF):
			return errClosed
		case err != nil:
			return err
		case !c.deliver(r):
			return errUnasked
		}
	}
}

// deliver passes a response to the request in progress; false if there is none.
func (c *client) deliver(r *pb.ServiceResponse) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.pending {
		return false
	}
	c.pending = false
	c.responses <- r // has room: drainPending emptied it
	return true
}

func (c *client) expectResponse() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending = true
}

func (c *client) close(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.err = err
		close(c.closed)
	}
}

func (c *client) cause() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// closedError returns why the connection ended.
func (c *client) closedError() error {
	if err := c.cause(); !errors.Is(err, errClosed) {
		return fmt.Errorf("%w: %w", errClosed, err)
	}
	return errClosed
}

// request sends a request and waits for its response. If ctx ends before, the response is dropped
// when it arrives, before the next request is sent.
func (c *client) request(ctx context.Context, r *pb.NodeRequest) (*pb.ServiceResponse, error) {
	select {
	case c.requestLock <- struct{}{}:
		defer func() { <-c.requestLock }()
	case <-c.closed:
		return nil, c.closedError()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if err := c.drainPending(ctx); err != nil {
		return nil, err
	}
	c.expectResponse()
	if err := c.stream.Send(r); err != nil {
		c.close(err)
		return nil, c.closedError()
	}
	return c.response(ctx)
}

// drainPending waits for the response to an abandoned request.
func (c *client) drainPending(ctx context.Context) error {
	c.mu.Lock()
	pending := c.pending
	c.mu.Unlock()
	if pending {
		_, err := c.response(ctx)
		return err
	}
	select {
	case <-c.responses: // the abandoned response has arrived already
	default:
	}
	return nil
}

func (c *client) response(ctx context.Context) (*pb.ServiceResponse, error) {
	select {
	case r := <-c.responses:
		return r, nil
	case <-c.closed:
		return nil, c.closedError()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
