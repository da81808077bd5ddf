package validator

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// preservedBatch is how many preserved ATXs are validated together.
const preservedBatch = 256

// Recover validates the ATXs that a checkpoint or an import preserved, like fetched ones. Those that
// are rejected are logged and deleted. After a crash or an internal error it resumes; ATXs that are stored
// already are accepted.
func (v *Validator) Recover(ctx context.Context) error {
	for {
		batch, err := db.ReadPreserved(ctx, v.deps.DB, preservedBatch)
		if err != nil || len(batch) == 0 {
			return err
		}
		if err := v.validatePreserved(ctx, batch); err != nil {
			return err
		}
		if err := db.DeletePreserved(ctx, v.deps.DB, batch[len(batch)-1].Place); err != nil {
			return err
		}
	}
}

// validatePreserved stores the valid ATXs of a batch, and logs the others. It fails only for an internal error.
func (v *Validator) validatePreserved(ctx context.Context, batch []db.Preserved) error {
	items := make([]intake.Item, len(batch))
	epoch := v.calendar.EpochAt(v.deps.Now())
	for i, row := range batch {
		// No peer has confirmed the clock yet. If it is behind, the only copy of an ATX would be rejected as too early.
		if decoded, err := atx.Decode(row.Blob, v.cfg.Network.ATXVersions); err == nil {
			epoch = max(epoch, decoded.PublishEpoch())
		}
		items[i] = intake.Item{
			Blob:     row.Blob,
			Source:   atx.Source{Sync: true, Expected: wire.Hash32(row.ID)},
			Received: time.Unix(0, row.Received),
		}
	}
	outcomes, err := v.intake.Handle(ctx, items, epoch)
	if err != nil {
		return err
	}
	accepted := 0
	for i := range outcomes {
		switch outcome := &outcomes[i]; {
		case outcome.Action == validation.Accept, errors.Is(outcome.Err, atx.ErrKnown):
			accepted++
		case outcome.Action == validation.Unknown && !errors.Is(outcome.Err, atx.ErrMissing):
			return fmt.Errorf("validate preserved ATX %s: %w", batch[i].ID, outcome.Err)
		default:
			v.deps.Log.Warn("preserved ATX rejected", "atx", batch[i].ID, "err", outcome.Err)
		}
	}
	v.deps.Log.Info("preserved ATXs validated", "accepted", accepted, "total", len(batch))
	return nil
}
