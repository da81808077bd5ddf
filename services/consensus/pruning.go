package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// PruneConfig configures the deletion of certificates and active sets that no node needs any more
// (spec 08 §14).
type PruneConfig struct {
	// Interval is the pause between two runs; 0 retains everything.
	Interval time.Duration
	// ActiveSetsFrom is the last epoch in which all active sets are retained.
	ActiveSetsFrom wire.EpochID
}

// pruning prunes at once and then in intervals, until ctx ends.
func (t *leadership) pruning(ctx context.Context) {
	for t.cfg.Prune.Interval > 0 {
		now := t.clock.Now()
		current := t.calendar.LayerAt(now)
		t.duty(ctx, current, "pruning", func(ctx context.Context) error { return t.prune(ctx, current) })
		if t.clock.Sleep(ctx, now.Add(t.cfg.Prune.Interval)) != nil {
			return
		}
	}
}

// prune needs no fence: the next leader would delete the same rows.
func (t *leadership) prune(ctx context.Context, current wire.LayerID) error {
	oldest := current - min(current, wire.LayerID(t.cfg.Network.Tortoise.Hdist))
	if err := t.term.Tables.PruneCertificates(ctx, oldest); err != nil {
		return err
	}
	if epoch := t.cfg.Network.Epoch(current); epoch > t.cfg.Prune.ActiveSetsFrom {
		return errors.Join(t.term.Tables.PruneEpochs(ctx, epoch-1),
			t.term.Tables.PruneAttempts(ctx, t.cfg.Network.FirstLayer(epoch-1)))
	}
	return nil
}
