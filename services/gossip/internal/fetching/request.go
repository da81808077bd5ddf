package fetching

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

// minRate is the slowest transfer of a response, in bytes a second.
const minRate = 32 << 10

var (
	errSlow = errors.New("peer is too slow")
	errGone = errors.New("peer is banned or disconnected")
)

// call is a request, and how its response is read.
type call struct {
	protocol string
	request  []byte
	// limit is the size of the response in bytes.
	limit int64
	read  func(io.Reader) error
	// memory, if set, is acquired for the bytes of the response. It stays acquired, also after an error.
	memory *byteQuota
}

// ask sends a request when the peer's lane has room for it. It repeats a request that a busy server has dropped.
func (f *Fetcher) ask(ctx context.Context, id peer.ID, c call) error {
	l := f.linkTo(id)
	ctx, cancel := l.whileConnected(ctx)
	defer cancel()
	if l == nil {
		return errGone
	}
	f.mu.Lock()
	lane := l.lane(c.protocol)
	f.mu.Unlock()
	if err := lane.acquire(ctx); err != nil {
		return err
	}
	defer lane.release()
	for round := 1; ; round++ {
		start := time.Now()
		size, err := f.send(ctx, l, c)
		// A server whose queue is full closes the stream at once. The short queues are full much of the time.
		closedAtOnce := err != nil && size == 0 && time.Since(start) < f.cfg.Timeout
		// A lane has a single slot if servers answer only one request of its protocol in an interval.
		shortQueue := cap(lane.slots) == 1
		dropped := closedAtOnce && shortQueue && !errors.Is(err, peer.ErrUnsupported)
		if !dropped || round == maxRounds {
			return err
		}
		if actor.Sleep(ctx, retryDelay) != nil {
			return err
		}
	}
}

// send sends a request for which the lane has room, ranks the peer by the result, and returns the size of the
// response.
func (f *Fetcher) send(ctx context.Context, l *link, c call) (size int64, err error) {
	reply, err := f.exchange(ctx, l, c)
	batchTooLarge := c.memory != nil && errors.Is(err, fetch.ErrTooLarge)
	noRoom := batchTooLarge || errors.Is(err, errMemory)
	if noRoom || ctx.Err() != nil {
		return reply.size, err // this is not the peer's fault: it may have sent true objects
	}
	took := time.Since(reply.sent)
	f.mu.Lock()
	f.ranking.Requested(l.id, took, int(reply.size), err == nil)
	l.answered = err == nil
	if err != nil && took >= f.cfg.Timeout {
		f.retestSlowPeer(l, c)
	}
	f.mu.Unlock()
	malformed := errors.Is(err, fetch.ErrMalformedResponse) || errors.Is(err, fetch.ErrBatchID)
	if malformed && !reply.ended { // a stream that broke off looks malformed too
		f.countFault(l, ruleMalformed)
	}
	return reply.size, err
}

// exchange sends a request and has the response read. It aborts a response that is too slow.
func (f *Fetcher) exchange(ctx context.Context, l *link, c call) (*response, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	f.mu.Lock()
	reply := &response{call: c, sent: time.Now(), timeout: f.cfg.Timeout + peer.QueueTime}
	lane := l.lane(c.protocol)
	lane.open = append(lane.open, reply.sent)
	f.mu.Unlock()
	reply.timer = time.AfterFunc(reply.timeout, func() { cancel(errSlow) })
	defer reply.timer.Stop()
	err := f.deps.Network.Request(ctx, l.name, c.protocol, c.request, func(stream io.Reader) error {
		reply.stream = stream
		return c.read(reply)
	})
	if err != nil && ctx.Err() != nil {
		err = errors.Join(context.Cause(ctx), err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	lane.removeOpen(reply.sent)
	return reply, err
}

// response is what a peer sends. It must begin within timeout, and then arrive at minRate.
type response struct {
	call
	stream  io.Reader
	sent    time.Time
	timeout time.Duration
	timer   *time.Timer
	size    int64
	ended   bool // the stream has ended or failed
}

// Read implements io.Reader. It enforces the limits of size and memory. Each read restarts the timeout, which is
// shortened by the time that the response lags behind minRate.
func (r *response) Read(p []byte) (int, error) {
	n, err := r.stream.Read(p)
	r.ended = r.ended || err != nil
	if r.size+int64(n) > r.limit {
		return 0, fetch.ErrTooLarge
	}
	if r.memory != nil {
		if err := r.memory.grow(r.size, int64(n)); err != nil {
			return 0, err
		}
	}
	r.size += int64(n)
	ahead := time.Duration(r.size)*(time.Second/minRate) - time.Since(r.sent)
	r.timer.Reset(r.timeout + min(ahead, 0))
	return n, err
}
