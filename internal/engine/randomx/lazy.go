package randomx

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// busyHashes is the number of light hashes in a minute that cost about as much as a dataset.
const busyHashes = 1000

// Lazy is a Hasher that is opened on first use and closed when it is idle. It is safe
// for concurrent use; services of one process may share one.
//
// In fast mode it builds the dataset for Solve, and for Hash once that is called often. Hash
// never waits for it. If memory is short, both use light mode.
type Lazy struct {
	cfg       Config
	idle      time.Duration
	buildFast func(context.Context, Config) (*Hasher, error)

	mu          sync.Mutex
	light, fast *Hasher
	built       chan struct{} // is closed when building has ended; nil before it starts
	abort       context.CancelFunc
	hashes      int // since minute
	minute      time.Time
	users       int
	uses        uint64
	closed      bool
}

var _ post.PowHasher = (*Lazy)(nil)

// NewLazy does not open the Hasher yet. idle is the time after the last use when memory
// is freed; 0 means at Close.
func NewLazy(cfg Config, idle time.Duration) *Lazy {
	return &Lazy{cfg: cfg, idle: idle, buildFast: newIfFits, abort: func() {}}
}

// Hash implements post.PowHasher.
func (l *Lazy) Hash(input []byte) ([32]byte, error) {
	l.begin(false)
	defer l.done()
	h, err := l.hasher()
	if err != nil {
		return [32]byte{}, err
	}
	return h.Hash(input)
}

// Solve is like Hasher.Solve.
func (l *Lazy) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	built := l.begin(true)
	defer l.done()
	if built != nil {
		select {
		case <-built:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	h, err := l.hasher()
	if err != nil {
		return 0, err
	}
	return h.Solve(ctx, task)
}

// begin adds a user, starts to build the dataset if that pays, and returns built.
func (l *Lazy) begin(solving bool) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.users++
	l.uses++
	if time.Since(l.minute) > time.Minute {
		l.minute, l.hashes = time.Now(), 0
	}
	l.hashes++
	if l.cfg.Mode == Fast && l.built == nil && !l.closed && (solving || l.hashes >= busyHashes) {
		var ctx context.Context
		ctx, l.abort = context.WithCancel(context.Background())
		l.built = make(chan struct{})
		l.users++
		l.build(ctx)
	}
	return l.built
}

// build builds the dataset in the background. If that fails, hashes are computed without it.
func (l *Lazy) build(ctx context.Context) {
	var h *Hasher
	actor.Detach(func() (err error) {
		h, err = l.buildFast(ctx, l.cfg)
		return err
	}, func(err error) {
		defer l.done()
		if err != nil && ctx.Err() == nil && l.cfg.NoDataset != nil {
			l.cfg.NoDataset(err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.fast = h
		close(l.built)
	})
}

// hasher returns the fastest one that is open, or opens the light one. Other callers wait
// meanwhile, because they need it, too.
func (l *Lazy) hasher() (_ *Hasher, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return nil, ErrClosed
	case l.fast != nil:
		return l.fast, nil
	case l.light == nil:
		cfg := l.cfg
		cfg.Mode = Light
		l.light, err = New(cfg)
	}
	return l.light, err
}

func (l *Lazy) done() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.users--
	switch {
	case l.users > 0:
	case l.closed:
		l.release()
	case l.idle > 0:
		seen := l.uses
		time.AfterFunc(l.idle, func() { l.closeIdle(seen) })
	}
}

// closeIdle frees the memory if it was not used since.
func (l *Lazy) closeIdle(seen uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users == 0 && l.uses == seen {
		l.release()
	}
}

func (l *Lazy) release() {
	for _, h := range []*Hasher{l.light, l.fast} {
		if h != nil {
			h.Close()
		}
	}
	l.light, l.fast, l.built = nil, nil, nil
}

// Open reports whether a Hasher is open and uses memory.
func (l *Lazy) Open() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.light != nil || l.fast != nil
}

// Close frees the memory after the last running call. Later calls fail with ErrClosed.
func (l *Lazy) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.abort()
	if l.users == 0 {
		l.release()
	}
}
