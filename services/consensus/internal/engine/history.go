package engine

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// lookupTimeout limits a query of the oracle.
const lookupTimeout = 10 * time.Second

// history reads the database and the index for the oracle (eligibility.History). The
// oracle's lock is held, the engine's is not.
type history struct{ engine *Engine }

// unreadError is that the database did not answer the oracle. It says nothing of the
// message that was validated.
type unreadError struct{ error }

func (e *unreadError) Unwrap() error { return e.error }

// read runs a query. Its errors are *unreadError, or eligibility.ErrNotFound if found is
// false.
func read[T any](query func(context.Context) (value T, found bool, err error)) (T, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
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
func (h history) Fallback(epoch wire.EpochID) ([]wire.ATXID, error) {
	return read(func(ctx context.Context) ([]wire.ATXID, bool, error) {
		if !h.engine.deps.Standalone {
			set, err := h.engine.deps.DB.BootstrapSet(ctx, epoch)
			if set == nil {
				return nil, false, err
			}
			ids, err := db.WholeSet(ctx, h.engine.deps.DB, set)
			return ids, true, err
		}
		set, err := h.engine.deps.DB.PreparedSet(ctx, epoch)
		if set == nil {
			return nil, false, err
		}
		ids, err := db.WholeSet(ctx, h.engine.deps.DB, &db.ActiveSet{ID: set.Hash, Size: set.Size})
		return ids, true, err
	})
}

// FirstRewarded implements eligibility.History.
func (h history) FirstRewarded(epoch wire.EpochID) ([]wire.ATXID, error) {
	return read(func(ctx context.Context) ([]wire.ATXID, bool, error) {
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

// Reference implements eligibility.History.
func (h history) Reference(epoch wire.EpochID, id wire.ATXID) (eligibility.Declaration, error) {
	return read(func(ctx context.Context) (eligibility.Declaration, bool, error) {
		from, to := h.layers(epoch)
		b, err := h.engine.deps.DB.ReferenceBallot(ctx, id, from, to)
		if b == nil {
			return eligibility.Declaration{}, false, err
		}
		return declaration(b), true, err
	})
}

// FirstBallots implements eligibility.History.
func (h history) FirstBallots(epoch wire.EpochID) ([]eligibility.Declaration, error) {
	return read(func(ctx context.Context) ([]eligibility.Declaration, bool, error) {
		from, to := h.layers(epoch)
		declared, err := h.engine.deps.DB.Declarations(ctx, from, to)
		return declared, true, err
	})
}

func declaration(b *wire.Ballot) eligibility.Declaration {
	return eligibility.Declaration{ActiveSet: b.EpochData.ActiveSetHash, Beacon: b.EpochData.Beacon}
}

// ActiveSet implements eligibility.History.
func (h history) ActiveSet(hash wire.Hash32) ([]wire.ATXID, error) {
	return read(func(ctx context.Context) ([]wire.ATXID, bool, error) {
		set, err := h.engine.wholeSet(ctx, hash)
		if set == nil {
			return nil, false, err
		}
		return set.Set, true, err
	})
}

// wholeSet reads a set into memory; nil if it is not stored.
func (e *Engine) wholeSet(ctx context.Context, hash wire.Hash32) (*wire.EpochActiveSet, error) {
	set, err := e.deps.DB.ActiveSet(ctx, hash)
	if set == nil {
		return nil, err
	}
	ids, err := db.WholeSet(ctx, e.deps.DB, set)
	return &wire.EpochActiveSet{Epoch: set.Epoch, Set: ids}, err
}

// Beacon implements eligibility.History.
func (h history) Beacon(epoch wire.EpochID) (wire.Beacon, error) {
	b, ok := h.engine.beacons.Beacon(epoch)
	if !ok {
		return b, eligibility.ErrNotFound
	}
	return b, nil
}

// ATX implements eligibility.History.
func (h history) ATX(epoch wire.EpochID, id wire.ATXID) (eligibility.IndexedATX, error) {
	h.engine.mu.RLock()
	defer h.engine.mu.RUnlock()
	entry := h.engine.index.Epoch(epoch).Get(&id)
	if entry == nil {
		return eligibility.IndexedATX{}, eligibility.ErrNotFound
	}
	return eligibility.IndexedATX{Node: entry.NodeID, Weight: entry.Weight}, nil
}
