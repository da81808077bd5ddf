package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LocalATXs returns the ATXs of local identities that target an epoch, which it loads if necessary.
func (e *Engine) LocalATXs(
	ctx context.Context, target wire.EpochID, ids []wire.NodeID,
) (map[wire.NodeID]atxcache.Entry, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if err := e.index.load(ctx, target); err != nil {
		return nil, err
	}
	out := make(map[wire.NodeID]atxcache.Entry, len(ids))
	e.mu.RLock()
	defer e.mu.RUnlock()
	for _, id := range ids {
		if entry := e.index.Epoch(target).First(id); entry != nil {
			out[id] = *entry
		}
	}
	return out, nil
}

// Candidates returns all ATXs of a loaded target epoch, and the malicious identities with the times
// of their proofs.
func (e *Engine) Candidates(target wire.EpochID) (atxcache.View, map[wire.NodeID]int64) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.index.Epoch(target).View(), e.index.Proofs()
}

// SetWeight returns the weight of a stored set of a loaded target epoch. It fails if an ATX is missing.
func (e *Engine) SetWeight(ctx context.Context, target wire.EpochID, hash wire.Hash32) (uint64, error) {
	set, err := history{e, ctx}.stored(target, hash)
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
