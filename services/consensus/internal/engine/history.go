package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// lookupTimeout limits a query of the oracle.
	lookupTimeout = 10 * time.Second
	// bulkTimeout limits its reading of a set or of an epoch's ATXs. The next attempt resumes.
	bulkTimeout = time.Minute
	// referencesAtOnce is the number of ballots of a query, which a hard disk finds within lookupTimeout.
	referencesAtOnce = 256
)

// history reads the database and the index for active sets (eligibility.History). The engine's lock
// is not held.
type history struct {
	engine *Engine
	ctx    context.Context //nolint:containedctx // the methods of eligibility.History have none
}

// unreadError means that the database did not answer the oracle. It says nothing of the
// message that was validated.
type unreadError struct{ error }

func (e *unreadError) Unwrap() error { return e.error }

// read runs a query. Its errors are *unreadError, or eligibility.ErrNotFound if found is
// false.
func read[T any](h history, query func(context.Context) (value T, found bool, err error)) (T, error) {
	ctx, cancel := context.WithTimeout(h.ctx, lookupTimeout)
	defer cancel()
	value, found, err := query(ctx)
	switch {
	case err != nil:
		return value, &unreadError{err}
	case !found:
		return value, eligibility.ErrNotFound
	}
	return value, nil
}

// layers is the range of an epoch's layers.
func (h history) layers(epoch wire.EpochID) (from, to wire.LayerID) {
	return h.engine.params.FirstLayer(epoch), h.engine.params.FirstLayer(epoch+1) - 1
}

// Fallback implements eligibility.History. In a standalone network the local active set
// replaces one from bootstrap: at the start of the first epoch no block and no ballot
// names any.
func (h history) Fallback(epoch wire.EpochID) (*atxcache.Set, error) {
	hash, err := read(h, func(ctx context.Context) (hash wire.Hash32, _ bool, _ error) {
		if !h.engine.deps.Standalone {
			set, err := h.engine.deps.DB.BootstrapSet(ctx, epoch)
			if set == nil {
				return hash, false, err
			}
			return set.ID, true, err
		}
		set, err := h.engine.deps.DB.PreparedSet(ctx, epoch)
		if set == nil {
			return hash, false, err
		}
		return set.Hash, true, err
	})
	if err != nil {
		return nil, err
	}
	return h.ActiveSet(epoch, hash)
}

// FirstRewarded implements eligibility.History.
func (h history) FirstRewarded(epoch wire.EpochID) ([]wire.ATXID, error) {
	return read(h, func(ctx context.Context) ([]wire.ATXID, bool, error) {
		from, to := h.layers(epoch)
		b, err := h.engine.deps.DB.FirstAppliedBlock(ctx, from, to)
		if b == nil {
			return nil, false, err
		}
		ids := make([]wire.ATXID, len(b.Rewards))
		for i := range b.Rewards {
			ids[i] = b.Rewards[i].AtxID
		}
		return ids, true, err
	})
}

// References implements eligibility.History.
func (h history) References(epoch wire.EpochID, atxs []wire.ATXID) (out []eligibility.Declaration, _ error) {
	from, to := h.layers(epoch)
	atxs = slices.Compact(slices.SortedFunc(slices.Values(atxs), wire.Compare[wire.ATXID]))
	for part := range slices.Chunk(atxs, referencesAtOnce) {
		ballots, err := read(h, func(ctx context.Context) ([]*wire.Ballot, bool, error) {
			ballots, err := h.engine.deps.DB.ReferenceBallots(ctx, part, from, to)
			return ballots, len(ballots) == len(part), err
		})
		if err != nil {
			return nil, err
		}
		for _, b := range ballots {
			out = append(out, declaration(b))
		}
	}
	return out, nil
}

// FirstBallots implements eligibility.History.
func (h history) FirstBallots(epoch wire.EpochID) ([]eligibility.Declaration, error) {
	return read(h, func(ctx context.Context) ([]eligibility.Declaration, bool, error) {
		from, to := h.layers(epoch)
		declared, err := h.engine.deps.DB.Declarations(ctx, from, to)
		return declared, true, err
	})
}

func declaration(b *wire.Ballot) eligibility.Declaration {
	return eligibility.Declaration{ActiveSet: b.EpochData.ActiveSetHash, Beacon: b.EpochData.Beacon}
}

// ActiveSet implements eligibility.History.
func (h history) ActiveSet(epoch wire.EpochID, hash wire.Hash32) (*atxcache.Set, error) {
	set, err := h.completeSet(epoch, hash)
	if err != nil {
		return nil, err
	}
	return &set.Members, nil
}

// Union implements eligibility.History.
func (h history) Union(epoch wire.EpochID, use func(*eligibility.Union)) {
	h.engine.Sets.unionsMu.Lock()
	defer h.engine.Sets.unionsMu.Unlock()
	use(&h.engine.Sets.unions[epoch%2])
}

// completeSet returns a stored set whose ATXs are all in the epoch, with the errors of eligibility.History.
func (h history) completeSet(epoch wire.EpochID, hash wire.Hash32) (*atxcache.List, error) {
	ctx, cancel := context.WithTimeout(h.ctx, bulkTimeout)
	defer cancel()
	set, err := h.engine.Sets.resolve(ctx, hash)
	switch {
	case errors.Is(err, consensus.ErrNoActiveSet):
		return nil, eligibility.ErrNotFound
	case err != nil:
		return nil, &unreadError{err}
	case set.Size > 0 && set.Epoch != epoch:
		return nil, fmt.Errorf("%w: %s is for epoch %d", eligibility.ErrForeignSet, hash, set.Epoch)
	case !set.isComplete():
		return nil, &eligibility.MissingATXError{Epoch: epoch, ATX: set.Missing[0]}
	}
	return &set.List, nil
}

// loadIfNear is Engine.loadIfNear with the errors of read.
func (h history) loadIfNear(epoch wire.EpochID) error {
	ctx, cancel := context.WithTimeout(h.ctx, bulkTimeout)
	defer cancel()
	err := h.engine.loadIfNear(ctx, epoch)
	if err != nil && !errors.Is(err, errTooFarAhead) {
		return &unreadError{err}
	}
	return err
}

// Beacon implements eligibility.History.
func (h history) Beacon(epoch wire.EpochID) (wire.Beacon, error) {
	b, ok := h.engine.Beacons.Beacon(epoch)
	if !ok {
		return b, eligibility.ErrNotFound
	}
	return b, nil
}

// ReadATXs implements eligibility.History.
func (h history) ReadATXs(target wire.EpochID, read func(*atxcache.Epoch)) {
	h.engine.mu.RLock()
	defer h.engine.mu.RUnlock()
	read(h.engine.index.Epoch(target))
}

// SetWeight returns the weight of a stored set of a loaded target epoch. It fails if an ATX is missing.
func (e *Engine) SetWeight(ctx context.Context, target wire.EpochID, hash wire.Hash32) (uint64, error) {
	set, err := history{e, ctx}.completeSet(target, hash)
	if err != nil {
		return 0, fmt.Errorf("active set %s: %w", hash, err)
	}
	return set.Weight, nil
}

// FirstBlockSet is the active set from the first applied block of a loaded epoch (spec 06 §5.3). The
// error is eligibility.ErrNotFound if there is none yet.
func (e *Engine) FirstBlockSet(ctx context.Context, epoch wire.EpochID) (*atxcache.Set, error) {
	return eligibility.FirstBlockATXs(history{e, ctx}, epoch)
}
