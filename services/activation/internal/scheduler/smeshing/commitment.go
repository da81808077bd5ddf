package smeshing

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chooseCommitment returns the ATX that new PoST data is bound to (spec 04 §6.5). An identity with ATXs must keep their
// commitment. A new identity gets the highest valid ATX of the network, or the golden ATX if there is none.
func (w *worker) chooseCommitment(ctx context.Context) (wire.ATXID, error) {
	if err := w.waitSynced(ctx); err != nil {
		return wire.ATXID{}, err
	}
	previous, err := w.store.previousATX(ctx)
	if err != nil {
		return wire.ATXID{}, err
	}
	if previous != nil {
		return w.store.publishedCommitment(ctx)
	}
	highest, err := w.searchCommitmentATX(ctx)
	if err != nil {
		return wire.ATXID{}, err
	}
	if highest == nil {
		return w.cfg.Network.Genesis.GoldenATX(), nil
	}
	return highest.ID, nil
}

// publishedCommitment returns the commitment that the identity's ATXs state. If none states it, as after a checkpoint,
// store.NotFound recognizes the error.
func (s *progressStore) publishedCommitment(ctx context.Context) (wire.ATXID, error) {
	return store.Query[wire.ATXID](ctx, s.deps.DB, statement("commitment"), s.id).One()
}

// reportWrongCommitment logs an error and emits an event if the identity's data has another commitment than its ATXs.
// That does not fail the attempt, because the right data may be back before it is needed.
func (w *worker) reportWrongCommitment(ctx context.Context) error {
	info, hasData, err := w.deps.PostProvider.Info(ctx, w.id)
	if err != nil || !hasData {
		return err
	}
	err = w.store.checkCommitment(ctx, info.Commitment)
	if errors.Is(err, errUnusableProof) {
		w.log.Error("PoST data has the wrong commitment", "err", err)
		w.status.emit(ctx, "commitment/"+info.Commitment.String(), &events.InitFailed{
			Node: w.id, Commitment: info.Commitment, Error: err.Error(),
		})
		return nil
	}
	return err
}

// checkCommitment returns errUnusableProof if the identity's ATXs state another commitment than its data has.
func (s *progressStore) checkCommitment(ctx context.Context, ofData wire.ATXID) error {
	published, err := s.publishedCommitment(ctx)
	switch {
	case store.NotFound(err):
		return nil
	case err != nil:
		return err
	case published != ofData:
		return fmt.Errorf("%w: the data is bound to ATX %v, expected %v as in the identity's ATXs",
			errUnusableProof, ofData, published)
	}
	return nil
}
