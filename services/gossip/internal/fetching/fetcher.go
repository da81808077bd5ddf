package fetching

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// window is the number of hashes of one call that are fetched at a time.
	window = 1024
	// maxRequests is the number of concurrent requests to all peers.
	maxRequests = 64
)

// Network is the part of gossip.Network that sends requests.
type Network interface {
	Request(ctx context.Context, peer, protocol string, request []byte, read func(response io.Reader) error) error
	Peers() []string
	Disconnect(peer, rule string)
}

// Config has limits and times.
type Config struct {
	// Timeout is the time without any progress after which another peer is asked; 0 is 5 s.
	Timeout time.Duration
	// RetryDelay is the pause before peers are asked again whose requests failed; 0 is 1 s.
	RetryDelay time.Duration
	// Memory limits the bytes of objects that are not validated yet; 0 is 256 MiB.
	Memory int64
	// Queue has the size of requests and the number of retries, and Collect is the time for which
	// hashes are collected into one request. Without a Queue, both are those of defaultBatching.
	Queue   fetch.QueueParams
	Collect time.Duration
}

// defaultBatching has larger requests than spec 08 §6.4, since peers limit the rate of requests,
// not of hashes. It collects for a shorter time: a new node fetches long chains of objects, each of
// which waits for it.
func defaultBatching() (fetch.QueueParams, time.Duration) {
	return fetch.QueueParams{Size: 32, BatchSize: 32, MaxRetries: 15}, 3 * time.Millisecond
}

// Deps has the dependencies of a Fetcher. All are required.
type Deps struct {
	Bus     *bus.Conn
	Log     *slog.Logger
	Network Network
	// Finished is called with the outcome of each object. It must not block.
	Finished func(wire.Hint, contract.FetchOutcome)
}

// Fetcher fetches objects while Run runs.
type Fetcher struct {
	cfg      Config
	deps     Deps
	peers    *peers
	memory   *memory
	requests *semaphore.Weighted
	queued   chan struct{} // some hashes wait
	full     chan struct{} // they wait for no others

	ctx     context.Context //nolint:containedctx // of work that callers share; ends with Run
	stop    context.CancelFunc
	working *actor.Group

	mu      sync.Mutex
	queue   *fetch.Queue
	objects map[wire.Hash32]*object
}

// New returns a Fetcher. It does no I/O.
func New(cfg Config, deps Deps) *Fetcher {
	if cfg.Timeout <= 0 {
		cfg.Timeout = 5 * time.Second
	}
	if cfg.RetryDelay <= 0 {
		cfg.RetryDelay = time.Second
	}
	if cfg.Memory <= 0 {
		cfg.Memory = 256 << 20
	}
	if cfg.Queue == (fetch.QueueParams{}) {
		cfg.Queue, cfg.Collect = defaultBatching()
	}
	f := &Fetcher{
		cfg: cfg, deps: deps, peers: newPeers(deps.Network),
		requests: semaphore.NewWeighted(maxRequests),
		memory:   &memory{Weighted: semaphore.NewWeighted(cfg.Memory), limit: cfg.Memory},
		queued:   make(chan struct{}, 1), full: make(chan struct{}, 1),
		queue: fetch.NewQueue(cfg.Queue), objects: make(map[wire.Hash32]*object),
	}
	f.ctx, f.stop = context.WithCancel(context.Background())
	f.working, f.ctx = actor.NewGroup(f.ctx)
	return f
}

// Run sends the queued requests until ctx ends. It returns after all its goroutines.
func (f *Fetcher) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(f.ctx, cancel)() // after a panic
	for f.collect(ctx) {
		f.flush()
	}
	f.mu.Lock() // no object starts after this
	f.stop()
	f.mu.Unlock()
	f.working.Join()
	return nil
}

// collect returns when hashes are to be requested. It returns false when ctx ends.
func (f *Fetcher) collect(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-f.queued:
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(f.cfg.Collect):
	case <-f.full:
	}
	return true
}

// signal sends to a channel that may have a signal already.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Fetch returns when each hash has an outcome. Shortly before the deadline of ctx, hashes
// without one have failed, so that the caller learns about the others.
func (f *Fetcher) Fetch(ctx context.Context, kind wire.Hint, r contract.FetchRequest) contract.FetchReply {
	if at, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, at.Add(-time.Until(at)/20))
		defer cancel()
	}
	var holders []peer.ID
	for _, text := range r.Peers {
		if id, err := peer.ParseID(text); err == nil {
			holders = append(holders, id)
		}
	}
	return contract.FetchReply{Outcomes: f.fetch(ctx, kind, r.Hashes, holders, 0)}
}

// fetch has the outcomes of objects that are needed by others at the given depth.
func (f *Fetcher) fetch(
	ctx context.Context, kind wire.Hint, hashes []wire.Hash32, holders []peer.ID, depth int,
) []contract.FetchOutcome {
	outcomes := make([]contract.FetchOutcome, len(hashes))
	var group actor.Group
	group.SetLimit(window)
	for i, hash := range hashes {
		if ctx.Err() != nil {
			break
		}
		group.Spawn(func() { outcomes[i] = f.fetchOne(ctx, kind, hash, holders, depth) })
	}
	group.Join()
	return outcomes
}

func (f *Fetcher) fetchOne(
	ctx context.Context, kind wire.Hint, hash wire.Hash32, holders []peer.ID, depth int,
) contract.FetchOutcome {
	f.peers.hold(hash, holders...)
	o := f.join(kind, hash, depth)
	if o == nil {
		return contract.FetchFailed
	}
	defer f.leave(o)
	select {
	case <-o.done:
		return o.outcome
	case <-ctx.Done():
		return contract.FetchFailed
	}
}
