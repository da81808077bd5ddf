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
	memory *memory
}

// ask sends a request when the peer's lane has room for it.
func (f *Fetcher) ask(ctx context.Context, id peer.ID, c call) error {
	l := f.linkTo(id)
	ctx, cancel := l.while(ctx)
	defer cancel()
	if l == nil {
		return errGone
	}
	f.mu.Lock()
	n := l.lane(c.protocol)
	f.mu.Unlock()
	if err := n.acquire(ctx); err != nil {
		return err
	}
	defer n.release()
	for round := 1; ; round++ {
		start := time.Now()
		size, err := f.send(ctx, l, c)
		// A server whose queue is full closes the stream at once. The short queues are full much of the time.
		dropped := err != nil && !errors.Is(err, peer.ErrUnsupported) && size == 0 && cap(n.slots) == 1 &&
			time.Since(start) < f.cfg.Timeout
		if !dropped || round == maxRounds || actor.Sleep(ctx, retryDelay) != nil {
			return err
		}
	}
}

// send sends a request for which the lane has room, ranks the peer by the result, and returns the size of the
// response.
func (f *Fetcher) send(ctx context.Context, l *link, c call) (size int64, err error) {
	r, err := f.exchange(ctx, l, c)
	if ctx.Err() != nil || errors.Is(err, errMemory) || errors.Is(err, fetch.ErrTooLarge) && c.memory != nil {
		return r.size, err // the node had no room for what may be true objects
	}
	took := time.Since(r.sent)
	f.mu.Lock()
	f.ranking.Requested(l.id, took, int(r.size), err == nil)
	l.answered = err == nil
	if err != nil && took >= f.cfg.Timeout {
		f.doubt(l, c)
	}
	f.mu.Unlock()
	if !r.ended && (errors.Is(err, fetch.ErrMalformedResponse) || errors.Is(err, fetch.ErrBatchID)) {
		f.fault(l, ruleMalformed)
	}
	return r.size, err
}

// exchange sends a request and has the response read.
func (f *Fetcher) exchange(ctx context.Context, l *link, c call) (*response, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	f.mu.Lock()
	r := &response{call: c, sent: time.Now(), timeout: f.cfg.Timeout + peer.QueueTime}
	n := l.lane(c.protocol)
	n.open = append(n.open, r.sent)
	f.mu.Unlock()
	r.timer = time.AfterFunc(r.timeout, func() { cancel(errSlow) })
	defer r.timer.Stop()
	err := f.deps.Network.Request(ctx, l.name, c.protocol, c.request, func(stream io.Reader) error {
		r.stream = stream
		return c.read(r)
	})
	if err != nil && ctx.Err() != nil {
		err = errors.Join(context.Cause(ctx), err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	n.closed(r.sent)
	return r, err
}

// response is what a peer sends. It must begin within timeout, and then arrive at minRate.
type response struct {
	call
	stream  io.Reader
	sent    time.Time
	timeout time.Duration
	timer   *time.Timer
	size    int64
	ended   bool // the stream did, or failed
}

// Read implements io.Reader.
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
