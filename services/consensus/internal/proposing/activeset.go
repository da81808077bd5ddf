package proposing

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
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
	rows, err := b.deps.DB.EpochATXs(ctx, id-1)
	if err != nil {
		return nil, err
	}
	in := proposal.ActiveSetInput{
		Start: b.clock.Start(b.params.FirstLayer(id)).UnixNano(),
		Delay: b.params.ATXGradeDelay, GoodPercent: b.params.MinerGoodATXsPercent,
	}
	for i := range rows {
		in.Candidates = append(in.Candidates, proposal.Candidate{
			ID: rows[i].ID, Weight: rows[i].Weight, Received: rows[i].Received, ProofReceived: rows[i].ProofReceived,
		})
	}
	trusted, err := b.deps.DB.BootstrapSet(ctx, id)
	if err != nil {
		return nil, err
	}
	if in.Trusted, err = db.WholeSet(ctx, b.deps.DB, trusted); err != nil {
		return nil, err
	}
	if layer > b.params.FirstLayer(id) {
		if in.FirstBlock, err = b.deps.Node.FirstBlockSet(ctx, id); err != nil {
			b.deps.Log.Warn("reading the active set of the epoch's first block failed", telemetry.KeyEpoch, id,
				telemetry.KeyErr, err)
		}
	}
	set, err := proposal.ChooseActiveSet(in)
	if errors.Is(err, proposal.ErrNoActiveSet) && b.deps.Standalone && len(in.Candidates) > 0 && b.started(id) {
		b.deps.Log.Warn("too few ATXs arrived in time; the standalone network counts all of them",
			telemetry.KeyEpoch, id, "activations", len(in.Candidates))
		for i := range in.Candidates {
			in.Trusted = append(in.Trusted, in.Candidates[i].ID)
		}
		set, err = proposal.ChooseActiveSet(in)
	}
	if err != nil {
		return nil, fmt.Errorf("active set of epoch %d: %w", id, err)
	}
	if set.Weight == 0 {
		return nil, fmt.Errorf("active set of epoch %d: %w", id, proposal.ErrZeroTotalWeight)
	}
	prepared = &db.PreparedSet{Epoch: id, Hash: set.Hash, Weight: set.Weight, Size: len(set.Set)}
	stored := db.ActiveSet{ID: set.Hash, Epoch: id, Size: len(set.Set)}
	if err := b.deps.DB.InsertActiveSet(ctx, stored, "", setstream.Of(set.Set)); err != nil {
		return nil, err
	}
	err = b.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.InsertPreparedSet(ctx, prepared) })
	if err != nil {
		return nil, err
	}
	b.deps.Log.Info("active set prepared", telemetry.KeyEpoch, id, "activations", len(set.Set), "of", len(rows),
		"weight", set.Weight)
	return prepared, nil
}

func (b *Builder) started(id wire.EpochID) bool {
	return !b.deps.Now().Before(b.clock.Start(b.params.FirstLayer(id)))
}
