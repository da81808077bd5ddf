package randomx

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

// Lazy is a Hasher that is opened on first use and closed when it is idle. It is safe
// for concurrent use; services of one process may share one.
//
// It builds the dataset for Solve in fast mode, and for Hash as Config.Verifying decides. Hash
// never waits for it. If memory is short, both use light mode.
type Lazy struct {
	cfg       Config
	idle      time.Duration
	open      func(context.Context, Config) (*Hasher, error)
	available func() int64 // bytes of memory

	mu          sync.Mutex
	light, fast *Hasher
	built       chan struct{} // is closed when building has ended; nil unless it is in progress
	abort       context.CancelFunc
	retry       time.Time // no dataset is built before
	demand      demand
	used        time.Time // by any call
	solved      time.Time // when a Solve ended in fast mode
	solvers     int
	review      *time.Timer // nil while nothing is open
	closed      bool
}

var _ post.PowHasher = (*Lazy)(nil)

// NewLazy does not open the Hasher yet. idle is the time after the last use when a dataset
// is freed, and a cache stays cachePatience times as long; 0 means until Close.
func NewLazy(cfg Config, idle time.Duration) *Lazy {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	return &Lazy{cfg: cfg, idle: idle, open: newHasher, abort: func() {}, available: cfg.availableMemory}
}

// Hash implements post.PowHasher.
func (l *Lazy) Hash(input []byte) ([32]byte, error) {
	for {
		h, err := l.beginHash()
		if err != nil {
			return [32]byte{}, err
		}
		if out, err := h.Hash(input); !errors.Is(err, ErrClosed) { // otherwise it was freed meanwhile
			return out, err
		}
	}
}

// beginHash starts to build the dataset if that pays, and returns the hasher for one hash.
func (l *Lazy) beginHash() (*Hasher, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	pays := l.demand.add(time.Now())
	needsDataset := l.cfg.Verifying == DatasetAlways || l.cfg.Verifying == DatasetOnDemand && pays
	if needsDataset {
		l.build()
	}
	return l.hasher()
}

// Solve is like Hasher.Solve.
func (l *Lazy) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	built := l.beginSolve()
	defer l.endSolve()
	if built != nil {
		select {
		case <-built:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	l.mu.Lock()
	h, err := l.hasher()
	l.mu.Unlock()
	if err != nil {
		return 0, err
	}
	return h.Solve(ctx, task)
}

// beginSolve returns the channel to wait for, if any. No hasher is freed until endSolve.
func (l *Lazy) beginSolve() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.solvers++
	if l.cfg.Mode != Fast {
		return nil
	}
	l.build()
	return l.built
}

func (l *Lazy) endSolve() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.solvers--
	l.used = time.Now()
	if l.cfg.Mode == Fast {
		l.solved = l.used
	}
	l.free()
}

// hasher returns the fastest one that is open, or opens the light one. The caller holds l.mu, so that other
// callers wait meanwhile: they need it, too.
func (l *Lazy) hasher() (_ *Hasher, err error) {
	l.used = time.Now()
	switch {
	case l.closed:
		return nil, ErrClosed
	case l.fast != nil:
		return l.fast, nil
	case l.light == nil:
		cfg := l.cfg
		cfg.Mode = Light
		l.light, err = l.open(context.Background(), cfg)
		l.used = time.Now()
		l.scheduleReview()
	}
	return l.light, err
}

// Close frees the memory after the last running call. Later calls fail with ErrClosed.
func (l *Lazy) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.abort()
	if l.review != nil {
		l.review.Stop()
	}
	l.free()
}
