package smeshing

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// prepare initializes the PoST data and makes the initial PoST proof, as far as the identity lacks them (spec 04 §5.3).
// It needs a post-service only when there is something to prove, because some operators start it only then.
func (w *worker) prepare(ctx context.Context) error {
	state, err := w.syncSchedule(ctx)
	if err != nil {
		return err
	}
	w.follow(w.cfg.Schedules.Next(&state)) // the time of the next round decides how urgent the initialization is

	options, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return err
	}
	w.hasOwnUnits = options.Units > 0
	if !w.usesPostService() {
		if err := w.ensureData(ctx); err != nil {
			return err
		}
	}
	return w.ensureInitialPost(ctx)
}

// ensureInitialPost makes the initial PoST proof, unless the identity has such a proof, a challenge or an ATX.
func (w *worker) ensureInitialPost(ctx context.Context) error {
	if last, err := w.store.lastStoredATX(ctx); err != nil || last != nil {
		return err
	}
	progress, err := w.store.load(ctx)
	if err != nil {
		return err
	}
	if progress.initialPost != nil || progress.challenge != nil {
		return nil
	}
	if err := w.waitSynced(ctx); err != nil {
		return err
	}
	previous, err := w.store.previousATX(ctx)
	switch {
	case errors.Is(err, errLastATXMissing):
		return nil // the identity has an ATX, which an attempt restores or waits for
	case err != nil:
		return err
	case previous != nil:
		return nil
	}
	return w.makeInitialPost(ctx)
}

// makeInitialPost proves the data for the zero challenge, and stores the proof. That may take days, and has no
// deadline, because the proof is good for any epoch.
func (w *worker) makeInitialPost(ctx context.Context) error {
	w.status.setUntimedStep(ctx, read.StepInitialPost)
	var noDeadline time.Time
	proof, err := w.provePost(ctx, wire.Hash32{}, noDeadline, noDeadline)
	if err != nil {
		return err
	}
	return w.store.fencedTx(ctx, "initial post", func(tx pgx.Tx) error {
		return w.store.insertInitialPost(ctx, tx, &initialPost{
			Post: proof.Post, Units: proof.Info.Units, Commitment: proof.Info.Commitment, VRFNonce: *proof.Info.Nonce,
		})
	})
}

// validInitialPost returns the stored initial PoST proof, or errInvalidInitialPost if a first ATX cannot use it.
func (w *worker) validInitialPost(ctx context.Context) (*initialPost, error) {
	initial, err := w.store.initialPost(ctx)
	if err != nil {
		return nil, err
	}
	if initial == nil || !wire.IsZero(initial.Challenge) {
		return nil, errInvalidInitialPost
	}
	if err := w.verifyInitialPost(ctx, &initial.Post, initial.Commitment, initial.Units); err != nil {
		return nil, err
	}
	return initial, nil
}

// verifyInitialPost returns errInvalidInitialPost unless the proof is valid for data with this commitment and size.
func (w *worker) verifyInitialPost(ctx context.Context, proof *wire.PostV1, commitment wire.ATXID, units uint32) error {
	valid, err := w.isValidPost(ctx, proof, post.Statement{NodeID: w.id, CommitmentATX: commitment, NumUnits: units})
	if err != nil {
		return err
	}
	if !valid {
		return errInvalidInitialPost
	}
	return nil
}
