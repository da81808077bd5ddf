package smeshing

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// prepare initializes the data, and makes the initial PoST proof (spec 04 §5.3). It requires a
// post-service only when there is something to prove: some are started when PostInfoService reports
// that.
func (w *worker) prepare(ctx context.Context) error {
	st, err := w.scheduleState(ctx)
	if err != nil {
		return err
	}
	w.follow(w.cfg.Schedules.Next(&st)) // its registrations decide how urgent its data is
	options, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return err
	}
	w.hasUnits = options.Units > 0
	if !w.remote() {
		if err := w.data(ctx); err != nil {
			return err
		}
	}
	rows, err := w.stored.load(ctx)
	if err != nil {
		return err
	}
	if rows.initial != nil || rows.challenge != nil {
		return nil
	}
	if err := w.waitSynced(ctx); err != nil {
		return err
	}
	known, err := w.stored.previous(ctx)
	switch {
	case errors.Is(err, errAwaited): // it has an ATX, which an attempt restores or waits for
		return nil
	case err != nil || known != nil:
		return err
	}
	return w.initialPost(ctx)
}

// initialPost has no deadline: no epoch waits for the proof, which may take days.
func (w *worker) initialPost(ctx context.Context) error {
	w.status.setStep(ctx, read.StepInitialPost, 0, time.Time{})
	proof, err := w.provePost(ctx, wire.Hash32{}, time.Time{}, time.Time{})
	if err != nil {
		return err
	}
	i := proof.Info
	return w.stored.tx(ctx, "initial post", func(tx pgx.Tx) error {
		return w.stored.insertInitial(ctx, tx, &initialPost{
			Post: proof.Post, Units: i.Units, Commitment: i.Commitment, VRFNonce: *i.Nonce,
		})
	})
}

// checkInitial reports whether the initial PoST proof is valid for the data as it is now.
func (w *worker) checkInitial(ctx context.Context, p *wire.PostV1, commitment wire.ATXID, units uint32) (bool, error) {
	return w.valid(ctx, p, post.Statement{NodeID: w.id, CommitmentATX: commitment, NumUnits: units})
}

func (w *worker) valid(ctx context.Context, p *wire.PostV1, about post.Statement) (bool, error) {
	found, errs := w.deps.PostVerifier.Posts(ctx, verifying.Local, []atx.PostCheck{
		{Statement: about, Post: p, All: true},
	})
	return found[0].Valid, errs[0]
}
