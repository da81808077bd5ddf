package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

const (
	// maxResolved is the number of sets whose members are cached, in at most 1.3 MB each.
	maxResolved = 64
	// maxPieces is the number of pieces whose ATXs are cached, in 4 bytes each. The largest set has about 800.
	maxPieces = 1024
	// setPiece is how many IDs of a set are looked up under the lock at a time. Reading stops at as
	// many missing ones, which are fetched together.
	setPiece = 4096
)

// resolved is what the index has of a stored active set. Reading it resumes where it stopped, so
// that a set costs one pass however often its ballots are validated.
type resolved struct {
	atxcache.List
	db.ActiveSet
}

// complete reports whether all ATXs were found. The list does not change afterwards.
func (r *resolved) complete() bool { return r.Found == r.Size }

// resolvedPiece is a piece of stored sets whose ATXs are all in one epoch of the index. The sets of an epoch
// differ in few ATXs, so only the first one costs a pass.
type resolvedPiece struct {
	epoch   wire.EpochID
	numbers []uint32
	weight  uint64
}

// ActiveSets stores the active sets of peers, and finds their members and weights in the index.
type ActiveSets struct {
	*core
	// weights are those of the sets that stored ballots name, also after they were pruned.
	weights recent[uint64]
	// A set is acquired before its pieces.
	resolved *exclusive[resolved]
	pieces   *exclusive[resolvedPiece]

	// joining guards unions, which are those of the first blocks of an even and an odd epoch. Lock it before mu.
	joining sync.Mutex
	unions  [2]eligibility.Union
}

func newActiveSets(c *core) *ActiveSets {
	return &ActiveSets{
		core:    c,
		weights: newRecent[uint64](db.MaxSetWeights), resolved: newExclusive[resolved](maxResolved),
		pieces: newExclusive[resolvedPiece](maxPieces),
	}
}

// resolve looks up the ATXs of a stored set, up to the first piece of missing ones. The members of
// an incomplete result must not be read. The error is consensus.ErrNoActiveSet, or internal.
func (s *ActiveSets) resolve(ctx context.Context, hash wire.Hash32) (r resolved, err error) {
	if r, err = s.resolved.acquire(ctx, hash); err != nil {
		return r, err
	}
	defer func() { s.resolved.release(hash, r, r.Found > 0) }()
	stored, err := s.deps.DB.ActiveSet(ctx, hash)
	switch {
	case err != nil:
		return r, err
	case stored == nil:
		return r, consensus.ErrNoActiveSet
	}
	for r.ActiveSet = *stored; !r.complete(); {
		if err := s.reach(ctx, r.Epoch); err != nil && !errors.Is(err, errTooFarAhead) {
			return r, err
		}
		if len(r.Missing) == 0 {
			err = s.readSet(ctx, hash, &r)
		} else if err = s.retryMissing(ctx, &r); len(r.Missing) > 0 {
			return r, err
		}
		if err != nil {
			return r, err
		}
	}
	return r, nil
}

// readSet looks up the IDs after those that were found, of which none is missing.
func (s *ActiveSets) readSet(ctx context.Context, hash wire.Hash32, r *resolved) error {
	defer s.deps.Costs.time(workWeighSet)()
	pieces, err := s.deps.DB.Pieces(ctx, hash)
	if err != nil {
		return err
	}
	before := r.Found
	for _, piece := range pieces {
		if piece.Start+piece.Size <= before {
			continue
		}
		if err := s.readPiece(ctx, hash, piece, max(before-piece.Start, 0), r); err != nil {
			return err
		}
		if len(r.Missing) >= setPiece {
			break
		}
	}
	if r.Found == before && len(r.Missing) == 0 { // fewer IDs than its size
		return consensus.ErrNoActiveSet
	}
	return nil
}

// readPiece looks up the IDs of a piece except the first skip ones, until enough are missing.
func (s *ActiveSets) readPiece(ctx context.Context, set wire.Hash32, piece db.Piece, skip int, r *resolved) error {
	p, err := s.pieces.acquire(ctx, piece.Hash)
	if err != nil {
		return err
	}
	defer func() { s.pieces.release(piece.Hash, p, p.numbers != nil) }()
	if skip == 0 && s.addPiece(&p, r) {
		return nil
	}
	ids, err := s.deps.DB.PieceIDs(ctx, set, piece)
	if err != nil {
		return err
	}
	numbers := make([]uint32, 0, len(ids))
	weight := r.Weight
	for part := range slices.Chunk(ids[skip:], setPiece) {
		numbers = s.lookUp(part, r, numbers)
		if len(r.Missing) >= setPiece {
			break
		}
	}
	if len(numbers) == len(ids) {
		p = resolvedPiece{epoch: r.Epoch, numbers: numbers, weight: r.Weight - weight}
	}
	return nil
}

// addPiece adds a cached piece if looking up its IDs would have the same result, and reports whether it did.
func (s *ActiveSets) addPiece(p *resolvedPiece, r *resolved) bool {
	s.mu.RLock()
	loaded := s.index.Epoch(p.epoch) != nil
	s.mu.RUnlock()
	if p.numbers == nil || !loaded || r.Epoch != p.epoch {
		return false
	}
	r.Add(p.numbers, p.weight)
	return true
}

// retryMissing reads the feed of ATXs, and looks up the missing ones again.
func (s *ActiveSets) retryMissing(ctx context.Context, r *resolved) error {
	if r.Found == 0 { // a snapshot or release 0.1.0 may have left a false epoch, which a true copy corrects
		found, err := s.deps.DB.ATXsByID(ctx, r.Missing[:1])
		if err != nil || len(found) > 0 && found[0].TargetEpoch() != r.Epoch {
			return cmp.Or(err, consensus.ErrNoActiveSet)
		}
	}
	if err := s.index.follow(ctx); err != nil {
		return err
	}
	missing := r.Missing
	r.Missing = nil // earlier callers still read the old slice
	s.lookUp(missing, r, nil)
	return nil
}

// lookUp adds IDs to r, and appends the numbers of those that were found.
func (s *ActiveSets) lookUp(ids []wire.ATXID, r *resolved, numbers []uint32) []uint32 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.index.Epoch(r.Epoch).Resolve(ids, &r.List, numbers)
}
