package activation

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/keys/installation"
)

// ConfirmMoved states that the data directory or the database was moved, and that no
// copy has signed since: signing resumes without a quarantine. db acts as activation.
func ConfirmMoved(ctx context.Context, db *store.DB) error {
	return store.InTx(ctx, db, func(tx pgx.Tx) error { return installation.ConfirmTx(ctx, tx) })
}

// checkInstallation reports whether signing is suspended.
func (w *working) checkInstallation(ctx context.Context) (bool, error) {
	if w.installation == nil {
		return false, nil
	}
	err := w.installation.Check(ctx)
	var mismatch *installation.MismatchError
	if err != nil && !errors.As(err, &mismatch) {
		return false, err
	}
	if before := w.suspended.Swap(mismatch); mismatch != nil && before == nil {
		w.deps.Log.Error("signing suspended", "err", mismatch)
	} else if mismatch == nil && before != nil {
		w.deps.Log.Info("signing resumed")
	}
	w.metrics.Suspended.Set(map[bool]float64{true: 1}[mismatch != nil])
	return mismatch != nil, nil
}

// Stalled returns why no identity signs: they may be signing elsewhere, too.
func (s *Service) Stalled() error {
	if mismatch := s.suspended.Load(); mismatch != nil {
		return fmt.Errorf("signing is suspended: %w", mismatch)
	}
	return nil
}
