package proposing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// activeSet is the set that this node's first ballots name in an epoch: the stored one,
// or else one that it chooses and stores (spec 06 §5.2).
func (b *Builder) activeSet(ctx context.Context, id wire.EpochID, layer wire.LayerID) (*db.PreparedSet, error) {
	prepared, err := b.deps.DB.PreparedSet(ctx, id)
	if err != nil || prepared != nil {
		return prepared, err
	}
	began := time.Now()
	set, err := b.choose(ctx, id, layer)
	if err != nil {
		return nil, fmt.Errorf("active set of epoch %d: %w", id, err)
	}
	if set.IDs != nil { // the set of a bootstrap document comes without ids, because it is stored already
		stored := db.ActiveSet{ID: set.Hash, Epoch: id, Size: set.Size}
		if err := b.deps.DB.InsertActiveSet(ctx, stored, db.NoPeer, set.IDs); err != nil {
			return nil, err
		}
	}
	prepared = &db.PreparedSet{Epoch: id, Hash: set.Hash, Weight: set.Weight, Size: set.Size}
	err = b.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.InsertPreparedSet(ctx, prepared) })
	if err != nil {
		return nil, err
	}
	b.deps.Preparing.Observe(time.Since(began).Seconds())
	b.deps.Log.Info("active set prepared", telemetry.KeyEpoch, id, "activations", set.Size, "weight", set.Weight)
	return prepared, nil
}

// choose returns the first active set that is available: the set of the bootstrap document, the ATXs that arrived in
// time, without the strict rules the set of the epoch's first block, and in a standalone network or under the strict
// rules all ATXs. The first block is read only if necessary, because that may take many stored sets.
func (b *Builder) choose(ctx context.Context, id wire.EpochID, layer wire.LayerID) (*proposal.ActiveSet, error) {
	trusted, err := b.bootstrapSet(ctx, id)
	if err != nil {
		return nil, err
	}
	in := proposal.ActiveSetInput{
		Start: b.clock.Start(b.params.FirstLayer(id)).UnixNano(),
		Delay: b.params.ATXGradeDelay, GoodPercent: b.params.MinerGoodATXsPercent, Trusted: trusted,
		Strict: b.strict.InEpoch(id),
	}
	in.Candidates, in.Proofs = b.deps.Node.Candidates(id)
	set, err := proposal.ChooseActiveSet(in)
	// An attacker can add the ATXs of cancelled identities to the first block's set, which would concentrate local
	// slots.
	mayUseFirstBlock := trusted == nil && !in.Strict && layer > b.params.FirstLayer(id)
	if err != nil && mayUseFirstBlock {
		if in.FirstBlock, err = b.deps.Node.FirstBlockSet(ctx, id); err != nil {
			b.deps.Log.Warn("active set of the epoch's first block not available", telemetry.KeyEpoch, id,
				telemetry.KeyErr, err)
		}
		in.Candidates, in.Proofs = b.deps.Node.Candidates(id) // the set may have newer ATXs
		set, err = proposal.ChooseActiveSet(in)
	}
	mayCountLate := errors.Is(err, proposal.ErrNoActiveSet) && in.Candidates.Len() > 0 && b.hasEpochStarted(id)
	switch {
	case mayCountLate && b.deps.Standalone:
		b.deps.Log.Warn("too few ATXs arrived in time; the standalone network counts all of them",
			telemetry.KeyEpoch, id, "activations", in.Candidates.Len())
		return proposal.WholeActiveSet(in.Candidates)
	case mayCountLate && in.Strict: // waiting would leave the first block to whoever has delayed the ATXs
		return proposal.HonestActiveSet(in)
	}
	return set, err
}

// bootstrapSet returns the set of the epoch's bootstrap document, or nil.
func (b *Builder) bootstrapSet(ctx context.Context, id wire.EpochID) (*proposal.ActiveSet, error) {
	stored, err := b.deps.DB.BootstrapSet(ctx, id)
	if stored == nil {
		return nil, err
	}
	weight, err := b.deps.Node.SetWeight(ctx, id, stored.ID)
	if err != nil {
		return nil, fmt.Errorf("%w: of the bootstrap document: %w", proposal.ErrNoActiveSet, err)
	}
	return &proposal.ActiveSet{Hash: stored.ID, Weight: weight, Size: stored.Size}, nil
}

func (b *Builder) hasEpochStarted(id wire.EpochID) bool {
	return !b.deps.Now().Before(b.clock.Start(b.params.FirstLayer(id)))
}
