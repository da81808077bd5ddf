package engine

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/store/read/consensus"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxWeights is the number of sets whose weight is cached (spec 06 §7.4).
	maxWeights = 10_000
	// maxResolved is the number of sets whose members are cached, in at most 1.3 MB each.
	maxResolved = 64
	// setPiece is how many IDs of a set are looked up under the lock at a time. Reading stops at as
	// many missing ones, which are fetched together.
	setPiece = 4096
)

// resolved is what the index has of a stored active set. Reading it resumes where it stopped, so
// that a set costs one pass however often its ballots are validated.
type resolved struct {
	atxcache.List
	// epoch is that of the first ATX that was found. The hash of a set does not cover the epoch
	// that it states, so any peer can change that one.
	epoch wire.EpochID
	// sample is that ATX.
	sample wire.ATXID
	// complete is set when all ATXs were found. The list does not change afterwards.
	complete bool
}

// sets caches what is known of stored active sets.
type sets struct {
	mu sync.Mutex
	// weights are those of retained sets. Any other may be evicted from the database.
	weights  recent[uint64]
	resolved recent[resolved]
	// busy has the sets that are being read; the channel is closed afterwards.
	busy map[wire.Hash32]chan struct{}

	// joining guards unions, which are those of the first blocks of an even and an odd epoch. Lock it before mu.
	joining sync.Mutex
	unions  [2]eligibility.Union
}

func newSets() *sets {
	return &sets{
		weights: newRecent[uint64](maxWeights), resolved: newRecent[resolved](maxResolved),
		busy: make(map[wire.Hash32]chan struct{}),
	}
}

func (s *sets) weight(hash wire.Hash32) (uint64, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	weight, ok := s.weights.values[hash]
	return weight, ok
}

// retained caches the weight of a set that stays in the database.
func (s *sets) retained(hash wire.Hash32, weight uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.weights.put(hash, weight)
}

// acquire waits until no other caller reads a set, and returns what is known of it.
func (s *sets) acquire(ctx context.Context, hash wire.Hash32) (resolved, error) {
	for {
		s.mu.Lock()
		done, busy := s.busy[hash]
		if !busy {
			defer s.mu.Unlock()
			s.busy[hash] = make(chan struct{})
			return s.resolved.values[hash], nil
		}
		s.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
			return resolved{}, ctx.Err()
		}
	}
}

// release caches what was found of a set that was acquired.
func (s *sets) release(hash wire.Hash32, r *resolved) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Found > 0 {
		s.resolved.put(hash, *r)
	}
	close(s.busy[hash])
	delete(s.busy, hash)
}

// resolve looks up the ATXs of a stored set, up to the first piece of missing ones. The members of
// an incomplete result must not be read. The error is consensus.ErrNoActiveSet, or internal.
func (e *Engine) resolve(ctx context.Context, hash wire.Hash32) (r resolved, err error) {
	if r, err = e.sets.acquire(ctx, hash); err != nil {
		return r, err
	}
	defer e.sets.release(hash, &r)
	stored, err := e.deps.DB.ActiveSet(ctx, hash)
	switch {
	case err != nil:
		return r, err
	case stored == nil:
		return r, consensus.ErrNoActiveSet
	case r.complete && stored.Epoch == r.epoch:
		return r, nil
	}
	for r.Found < stored.Size {
		if len(r.Missing) == 0 {
			err = e.readSet(ctx, hash, &r)
		} else if err = e.retryMissing(ctx, &r); len(r.Missing) > 0 {
			return r, err
		}
		if err != nil {
			return r, err
		}
	}
	if r.Found > 0 {
		err = e.deps.DB.CorrectActiveSet(ctx, hash, r.epoch)
	}
	r.complete = err == nil
	return r, err
}

// errEnough ends the reading of a set.
var errEnough = errors.New("enough ATXs are missing")

// readSet looks up the IDs after those that were found, of which none is missing.
func (e *Engine) readSet(ctx context.Context, hash wire.Hash32, r *resolved) error {
	defer e.deps.Costs.time(workWeighSet)()
	before, skip := r.Found, r.Found
	err := e.deps.DB.ActiveSetIDs(ctx, hash, func(ids []wire.ATXID) error {
		known := min(skip, len(ids))
		skip -= known
		for piece := range slices.Chunk(ids[known:], setPiece) {
			if e.lookUp(piece, r); len(r.Missing) >= setPiece {
				return errEnough
			}
		}
		return nil
	})
	switch {
	case errors.Is(err, errEnough):
		return nil
	case err == nil && r.Found == before && len(r.Missing) == 0: // fewer IDs than its size
		return consensus.ErrNoActiveSet
	}
	return err
}

// retryMissing reads the feed of ATXs, and looks up the missing ones again.
func (e *Engine) retryMissing(ctx context.Context, r *resolved) error {
	if r.Found == 0 {
		if err := e.reachATX(ctx, r.Missing[0]); err != nil && !errors.Is(err, errTooFarAhead) {
			return err
		}
	}
	if err := e.index.follow(ctx); err != nil {
		return err
	}
	missing := r.Missing
	r.Missing = nil // earlier callers still read the old slice
	e.lookUp(missing, r)
	return nil
}

// reachATX loads the epoch of a stored ATX: other nodes also accept a set of the next epoch's ATXs (spec 06 §7.4).
func (e *Engine) reachATX(ctx context.Context, id wire.ATXID) error {
	found, err := e.deps.DB.ATXsByID(ctx, []wire.ATXID{id})
	if err != nil || len(found) == 0 || found[0].PublishEpoch > e.params.Epoch(e.current()) {
		return err
	}
	return e.reach(ctx, found[0].TargetEpoch())
}

func (e *Engine) lookUp(ids []wire.ATXID, r *resolved) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	if r.Found > 0 {
		e.index.Epoch(r.epoch).Resolve(ids, &r.List)
		return
	}
	var table *atxcache.Epoch
	for i := 0; table == nil && i < len(ids); i++ {
		if table = e.index.Find(&ids[i]); table != nil {
			r.epoch, r.sample = table.Target(), ids[i]
		}
	}
	table.Resolve(ids, &r.List)
}

// recent is a map of limited size, so that peers cannot fill the memory. The oldest key is evicted first.
type recent[V any] struct {
	limit  int
	values map[wire.Hash32]V
	order  []wire.Hash32
}

func newRecent[V any](limit int) recent[V] {
	return recent[V]{limit: limit, values: make(map[wire.Hash32]V)}
}

func (r *recent[V]) put(key wire.Hash32, value V) {
	if _, known := r.values[key]; !known {
		if len(r.order) == r.limit {
			delete(r.values, r.order[0])
			r.order = r.order[1:]
		}
		r.order = append(r.order, key)
	}
	r.values[key] = value
}
