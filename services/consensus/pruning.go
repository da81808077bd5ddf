package consensus

import (
	"context"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// runPruning prunes at once and then in intervals, until ctx ends.
func (t *leadership) runPruning(ctx context.Context) {
	if t.cfg.PruneInterval <= 0 {
		return
	}
	for {
		now, err := t.syncView.AwaitClock(ctx)
		if err != nil {
			return
		}
		current := t.calendar.LayerAt(now)
		t.runDuty(ctx, current, "pruning", func(ctx context.Context) error { return t.prune(ctx, current) })
		if t.clock.Sleep(ctx, now.Add(t.cfg.PruneInterval)) != nil {
			return
		}
	}
}

// prune deletes old certificates, ballots and active sets. It needs no fence: the next leader would delete the same
// rows.
func (t *leadership) prune(ctx context.Context, current wire.LayerID) error {
	oldest := current - min(current, wire.LayerID(t.cfg.Network.Tortoise.Hdist))
	if err := t.term.Tables.PruneCertificates(ctx, oldest); err != nil {
		return err
	}
	if err := t.pruneBallots(ctx); err != nil {
		return err
	}
	if epoch := t.cfg.Network.Epoch(current); epoch > wire.EpochID(t.cfg.PruneActiveSetsFrom) {
		return t.term.Tables.PruneEpochs(ctx, epoch-1)
	}
	return nil
}

// pruneBallots deletes the ballots before the last RetainEpochs epochs. It counts from the last verified layer in the
// state, not from the clock, so that a node that is behind keeps what it has yet to count. Whatever the setting, it
// keeps what a start reads, and one more epoch, because the state can be reverted.
func (t *leadership) pruneBallots(ctx context.Context) error {
	params := &t.cfg.Network
	retain := wire.EpochID(t.cfg.RetainEpochs)
	if retain == 0 {
		return nil
	}
	settled, err := t.term.Tables.LastSettled(ctx)
	if err != nil {
		return err
	}
	oldest := oldestBallots(params, min(settled, t.engine.Status().Verified), retain)
	// An identity's history shows what became of its eligibilities from these rows and its ballots, so they go first.
	if err := t.term.Tables.PruneSchedules(ctx, oldest, params.FirstLayer(oldest)); err != nil {
		return err
	}
	pruned, err := t.term.Tables.PruneBallots(ctx, params.FirstLayer(oldest))
	if pruned && err == nil {
		t.deps.Log.Info("ballots pruned", "before_epoch", oldest)
	}
	return err
}

// oldestBallots returns the first epoch whose ballots are kept.
func oldestBallots(params *network.Params, settled wire.LayerID, retain wire.EpochID) wire.EpochID {
	votes := tortoise.ParamsOf(params, params.EffectiveGenesis())
	current := params.Epoch(settled)
	needed := params.Epoch(votes.RecoveryStart(settled))
	return min(current+1-min(current+1, retain), needed-min(needed, 1))
}
