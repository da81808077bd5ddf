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
		rows, err := db.ReadPreserved(ctx, v.deps.DB, preservedBatch)
		if err != nil || len(rows) == 0 {
			return err
		}
		items := make([]intake.Item, len(rows))
		epoch := v.calendar.EpochAt(v.deps.Now())
		for i := range rows {
			// No peer has confirmed the clock yet. One that is behind would have the only copy of an ATX deleted.
			if m, err := atx.Decode(rows[i].Blob, v.cfg.Network.ATXVersions); err == nil {
				epoch = max(epoch, m.PublishEpoch())
			}
			items[i] = intake.Item{
				Blob: rows[i].Blob, Source: atx.Source{Sync: true, Expected: wire.Hash32(rows[i].ID)},
				Received: time.Unix(0, rows[i].Received),
			}
		}
		results, err := v.intake.Handle(ctx, items, epoch)
		if err != nil {
			return err
		}
		accepted := 0
		for i := range results {
			if results[i].Action == validation.Accept || errors.Is(results[i].Err, atx.ErrKnown) {
				accepted++
				continue
			}
			if results[i].Action == validation.Unknown && !errors.Is(results[i].Err, atx.ErrMissing) {
				return fmt.Errorf("validate preserved ATX %s: %w", rows[i].ID, results[i].Err)
			}
			v.deps.Log.Warn("preserved ATX rejected", "atx", rows[i].ID, "err", results[i].Err)
		}
		v.deps.Log.Info("preserved ATXs validated", "accepted", accepted, "total", len(rows))
		if err := db.DeletePreserved(ctx, v.deps.DB, rows[len(rows)-1].Place); err != nil {
			return err
		}
	}
}
