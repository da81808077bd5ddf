package fetching

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errSlow = errors.New("peer is too slow")

// flush sends the queued hashes to peers.
func (f *Fetcher) flush() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.queue.Len() == 0 {
		return
	}
	f.peers.refresh()
	batches, failed := f.queue.Flush(func(hash wire.Hash32) (peer.ID, bool) {
		o := f.objects[hash]
		return f.peers.target(hash, func(id peer.ID) bool { return !o.absent[id] && !o.failed[id] })
	})
	for _, hash := range failed {
		f.deliver(f.objects[hash], delivery{})
	}
	for i := range batches {
		f.working.Spawn(func() { f.request(f.ctx, &batches[i]) })
	}
}

// request sends one batch, and passes on what the peer sent.
func (f *Fetcher) request(ctx context.Context, b *fetch.Batch) {
	items, size, err := f.askBatch(ctx, b)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.exclude(b, err)
	received := f.queue.Receive(b, items, noneStored)
	signal(f.queued) // the response may lack some
	for _, d := range received.Deliver {
		size -= int64(len(d.Data))
		f.deliver(f.objects[d.Hash], delivery{b.Peer, d.Data})
	}
	for _, hash := range received.Failed {
		f.deliver(f.objects[hash], delivery{})
	}
	f.memory.Release(size)
}

func noneStored(wire.Hash32) bool { return false }

// askBatch is ask for objects. After an error there are no items.
func (f *Fetcher) askBatch(ctx context.Context, b *fetch.Batch) (items []wire.ResponseMessage, size int64, err error) {
	if err := f.requests.Acquire(ctx, 1); err != nil {
		return nil, 0, err
	}
	defer f.requests.Release(1)
	size, err = f.ask(ctx, b.Peer, b.Protocols[0], codec.MustEncode(&b.Request), func(response io.Reader) (err error) {
		items, err = fetch.ReadBatch(io.LimitReader(response, bus.MaxPayload), &b.Request)
		return err
	})
	if err != nil {
		f.deps.Log.Debug("fetching objects failed", telemetry.KeyPeer, b.Peer, "count", len(b.Request.Requests),
			telemetry.KeyErr, err)
		return nil, size, err
	}
	return items, size, nil
}

// exclude has the hashes of a batch requested from others, if the response lacks them.
func (f *Fetcher) exclude(b *fetch.Batch, err error) {
	for _, m := range b.Request.Requests {
		switch o := f.objects[m.Hash]; {
		case o == nil:
		case err == nil:
			o.absent[b.Peer] = true
		default:
			o.failed[b.Peer] = true
			o.crowded = o.crowded || errors.Is(err, errCrowded)
		}
	}
}

// ask sends a request and has the response read. It fails if nothing arrives for some time.
// The size of the response stays acquired from f.memory, also after an error.
func (f *Fetcher) ask(
	ctx context.Context, id peer.ID, protocol string, request []byte, read func(io.Reader) error,
) (size int64, err error) {
	timed, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := f.cfg.Timeout
	if protocol == fetch.EpochInfo || protocol == fetch.ActiveSet {
		timeout *= 3 // peers serve one a second, and let ten wait
	}
	r := &response{timeout: timeout, memory: f.memory}
	r.timer = time.AfterFunc(timeout, func() { cancel(errSlow) })
	defer r.timer.Stop()
	start := time.Now()
	err = f.deps.Network.Request(timed, id.String(), protocol, request, func(stream io.Reader) error {
		r.stream = stream
		return read(r)
	})
	if err != nil && timed.Err() != nil {
		err = errors.Join(context.Cause(timed), err)
	}
	if ctx.Err() == nil && !errors.Is(err, errMemory) {
		f.peers.requested(id, time.Since(start), int(r.size), err == nil)
	}
	return r.size, err
}

// response is what a peer sends. Whatever arrives restarts its timer, and acquires memory.
type response struct {
	stream  io.Reader
	timer   *time.Timer
	timeout time.Duration
	memory  *memory
	size    int64
}

// Read implements io.Reader.
func (r *response) Read(p []byte) (int, error) {
	n, err := r.stream.Read(p)
	if n == 0 {
		return n, err
	}
	r.timer.Reset(r.timeout)
	if err := r.memory.grow(r.size, int64(n)); err != nil {
		return 0, err
	}
	r.size += int64(n)
	return n, err
}
