package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chooseCommitment returns the ATX that new data is bound to (spec 04 §6.5).
func (w *worker) chooseCommitment(ctx context.Context) (wire.ATXID, error) {
	if err := w.waitSynced(ctx); err != nil {
		return wire.ATXID{}, err
	}
	known, err := w.stored.previous(ctx)
	if err != nil {
		return wire.ATXID{}, err
	}
	if known != nil {
		return w.stored.commitment(ctx)
	}
	found, err := w.search.find(ctx, w.Smesher, searchKey{commitment: true, limit: w.times().EpochAt(w.now())},
		wire.NodeID{}, time.Time{})
	if err != nil || found == nil {
		return w.cfg.Network.Genesis.GoldenATX(), err
	}
	return found.ID, nil
}

// commitment returns that of the identity's ATXs.
func (s *progressStore) commitment(ctx context.Context) (wire.ATXID, error) {
	return store.Query[wire.ATXID](ctx, s.deps.DB, statement("commitment"), s.id).One()
}

// reportCommitment logs and publishes that the identity's data contradicts its ATXs. The worker continues,
// because the right data may be back before it is needed. The status has the same finding from the rows.
func (w *worker) reportCommitment(ctx context.Context) error {
	info, ok, err := w.deps.PostProvider.Info(ctx, w.id)
	if err != nil || !ok {
		return err
	}
	if err = w.stored.checkCommitment(ctx, info.Commitment); !errors.Is(err, errProof) {
		return err
	}
	w.log.Error("PoST data has the wrong commitment", "err", err)
	w.status.emit(ctx, "commitment/"+info.Commitment.String(), &events.InitFailed{
		Node: w.id, Commitment: info.Commitment, Error: err.Error(),
	})
	return nil
}

// checkCommitment returns errProof if the identity's ATXs have another commitment. Those of a checkpoint may lack it.
func (s *progressStore) checkCommitment(ctx context.Context, data wire.ATXID) error {
	bound, err := s.commitment(ctx)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil
	case err == nil && bound != data:
		return fmt.Errorf("%w: the data is bound to ATX %v, expected %v as in the identity's ATXs",
			errProof, data, bound)
	}
	return err
}
