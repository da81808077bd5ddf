package consensus

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/proposing"
)

// propose publishes a layer's proposals, and stores the outcome, from which the status names the
// reasons of lost eligibilities. That row needs no fence: nothing is decided by it.
func (t *leadership) propose(ctx context.Context, layer wire.LayerID) error {
	if layer <= t.cfg.Network.EffectiveGenesis() {
		return nil
	}
	outcome, err := t.attemptProposals(ctx, layer)
	return errors.Join(err, t.term.Tables.InsertAttempt(ctx, layer, outcome))
}

// attemptProposals publishes a layer's proposals, and classifies how that went. If activation has signed none, the
// attempt does not count as failed, but the error is still returned.
func (t *leadership) attemptProposals(ctx context.Context, layer wire.LayerID) (consensus.Attempt, error) {
	if !t.synced.Load() {
		return consensus.AttemptNotSynced, nil
	}
	n, err := t.builder.Build(ctx, layer)
	if n > 0 {
		t.deps.Log.Info("proposals published", telemetry.KeyLayer, layer, "count", n)
	}
	switch {
	case errors.Is(err, proposing.ErrNoBeacon):
		return consensus.AttemptNoBeacon, err
	case err != nil && !errors.Is(err, proposing.ErrNotSigned):
		return consensus.AttemptFailed, err
	case !t.beforePreround(layer):
		return consensus.AttemptLate, err
	}
	return consensus.AttemptInTime, err
}

func (t *leadership) beforePreround(layer wire.LayerID) bool {
	return t.clock.Now().Before(t.calendar.Start(layer).Add(t.cfg.Network.Preround(layer)))
}
