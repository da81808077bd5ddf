package engine

import (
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
	// lookupBatch is how many IDs of a set are looked up under the lock at a time. Reading stops at as
	// many missing ones, which are fetched together.
	lookupBatch = 4096
)

// resolved is what the index has of a stored active set. Reading it resumes where it stopped, so
// that a set costs one pass however often its ballots are validated.
type resolved struct {
	atxcache.List
	db.ActiveSet
}

// isComplete reports whether all ATXs were found. The list does not change afterwards.
func (r *resolved) isComplete() bool { return r.Found == r.Size }

// resolvedPiece is a piece of stored sets whose ATXs are all in one epoch of the index. The sets of an epoch
// differ in few ATXs, so only the first one costs a pass.
type resolvedPiece struct {
	epoch   wire.EpochID
	numbers []uint32
	weight  uint64
}

// ActiveSets stores the active sets of peers, and finds their members and weights in the index.
type ActiveSets struct {
	engine *Engine
	// weights has the weights of the sets that stored ballots name, also after they were pruned.
	weights recent[uint64]
	// A set is acquired before its pieces.
	resolved *exclusive[resolved]
	pieces   *exclusive[resolvedPiece]

	// unionsMu guards unions. A union joins the sets behind an epoch's first block; one is for even epochs, and one for
	// odd ones.
	unionsMu sync.Mutex
	unions   [2]eligibility.Union
}

func newActiveSets(e *Engine) *ActiveSets {
	return &ActiveSets{
		engine:  e,
		weights: newRecent[uint64](db.MaxSetWeights), resolved: newExclusive[resolved](maxResolved),
		pieces: newExclusive[resolvedPiece](maxPieces),
	}
}

// resolve looks up the ATXs of a stored set, up to the first piece of missing ones. The members of
// an incomplete result must not be read. The error is consensus.ErrNoActiveSet, or internal.
func (s *ActiveSets) resolve(ctx context.Context, hash wire.Hash32) (set resolved, err error) {
	if set, err = s.resolved.acquire(ctx, hash); err != nil {
		return set, err
	}
	defer func() { s.resolved.release(hash, set, set.Found > 0) }()
	stored, err := s.engine.deps.DB.ActiveSet(ctx, hash)
	switch {
	case err != nil:
		return set, err
	case stored == nil:
		return set, consensus.ErrNoActiveSet
	}
	set.ActiveSet = *stored
	err = s.resume(ctx, hash, &set)
	return set, err
}

// resume goes on looking up the ATXs of a set, until all are found or some are still missing after a retry.
func (s *ActiveSets) resume(ctx context.Context, hash wire.Hash32, set *resolved) error {
	for !set.isComplete() {
		if err := s.engine.loadIfNear(ctx, set.Epoch); err != nil && !errors.Is(err, errTooFarAhead) {
			return err
		}
		if len(set.Missing) == 0 {
			if err := s.readSet(ctx, hash, set); err != nil {
				return err
			}
			continue
		}
		if err := s.retryMissing(ctx, set); err != nil {
			return err
		}
		if len(set.Missing) > 0 {
			break // gossip has to fetch them
		}
	}
	return nil
}

// readSet looks up the IDs after the first set.Found ones, piece by piece, until lookupBatch of them are missing. None
// may be missing when it is called.
func (s *ActiveSets) readSet(ctx context.Context, hash wire.Hash32, set *resolved) error {
	defer s.engine.deps.Costs.startTimer(workWeighSet)()
	pieces, err := s.engine.deps.DB.Pieces(ctx, hash)
	if err != nil {
		return err
	}
	before := set.Found
	for _, piece := range pieces {
		if piece.Start+piece.Size <= before {
			continue
		}
		if err := s.readPiece(ctx, hash, piece, max(before-piece.Start, 0), set); err != nil {
			return err
		}
		if len(set.Missing) >= lookupBatch {
			break
		}
	}
	if set.Found == before && len(set.Missing) == 0 { // fewer IDs than its size
		return consensus.ErrNoActiveSet
	}
	return nil
}

// readPiece looks up the IDs of a piece except the first skip ones, until enough are missing. A piece whose ATXs were
// all found is cached for other sets.
func (s *ActiveSets) readPiece(ctx context.Context, hash wire.Hash32, piece db.Piece, skip int, set *resolved) error {
	cached, err := s.pieces.acquire(ctx, piece.Hash)
	if err != nil {
		return err
	}
	defer func() { s.pieces.release(piece.Hash, cached, cached.numbers != nil) }()
	if skip == 0 && s.addPiece(&cached, set) {
		return nil
	}
	ids, err := s.engine.deps.DB.PieceIDs(ctx, hash, piece)
	if err != nil {
		return err
	}
	numbers := make([]uint32, 0, len(ids))
	weightBefore := set.Weight
	for part := range slices.Chunk(ids[skip:], lookupBatch) {
		numbers = s.engine.lookUp(part, set, numbers)
		if len(set.Missing) >= lookupBatch {
			break
		}
	}
	if len(numbers) == len(ids) {
		cached = resolvedPiece{epoch: set.Epoch, numbers: numbers, weight: set.Weight - weightBefore}
	}
	return nil
}

// addPiece adds a cached piece if looking up its IDs would have the same result, and reports whether it did.
func (s *ActiveSets) addPiece(piece *resolvedPiece, set *resolved) bool {
	usable := piece.numbers != nil && set.Epoch == piece.epoch
	if !usable || !s.engine.hasEpoch(piece.epoch) {
		return false
	}
	set.Add(piece.numbers, piece.weight)
	return true
}

// retryMissing reads the feed of ATXs, and looks up the missing ones again.
func (s *ActiveSets) retryMissing(ctx context.Context, set *resolved) error {
	if set.Found == 0 {
		// A snapshot or an old database may have the set with a false epoch. It then counts as absent, so that a true
		// copy is fetched.
		found, err := s.engine.deps.DB.ATXsByID(ctx, set.Missing[:1])
		if err != nil {
			return err
		}
		if len(found) > 0 && found[0].TargetEpoch() != set.Epoch {
			return consensus.ErrNoActiveSet
		}
	}
	if err := s.engine.index.follow(ctx); err != nil {
		return err
	}
	missing := set.Missing
	set.Missing = nil // earlier callers still read the old slice
	s.engine.lookUp(missing, set, nil)
	return nil
}
