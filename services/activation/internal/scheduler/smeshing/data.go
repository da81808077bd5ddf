package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// data initializes the identity's data unless there is some.
func (w *worker) data(ctx context.Context) error {
	_, ok, err := w.deps.PostProvider.Info(ctx, w.id)
	if err == nil && !ok {
		// Only the network knows whether a key that is new here had data. What was begun here resumes at once.
		if _, _, err = w.stored.storedSetup(ctx); errors.Is(err, pgx.ErrNoRows) {
			if err = w.waitSynced(ctx); err == nil {
				_, ok, err = w.deps.PostProvider.Info(ctx, w.id)
			}
		}
	}
	switch {
	case err != nil:
		return fmt.Errorf("PoST data: %w", err)
	case ok:
		return nil
	}
	if never, err := w.neverHadData(ctx); err != nil || !never {
		return err
	}
	return w.initialize(ctx)
}

func (w *worker) initialize(ctx context.Context) error {
	setup, complete, err := w.setup(ctx)
	if err != nil {
		return err
	}
	// The identity's ATXs decide, whatever was stored before they arrived.
	if bound, err := w.stored.commitment(ctx); err == nil {
		setup.Commitment = bound
	} else if !errors.Is(err, pgx.ErrNoRows) {
		return err
	}
	setup.Registration = w.times().RoundStart(w.calendar.EpochAt(w.now()) + 1)
	w.status.setStep(ctx, read.StepInit, 0, time.Time{})
	if !complete {
		w.status.emit(ctx, "init", &events.InitStart{Node: w.id, Commitment: setup.Commitment})
	}
	if _, err = w.deps.PostProvider.Initialize(ctx, setup); err != nil {
		if ctx.Err() == nil {
			w.status.emit(ctx, fmt.Sprintf("init/%d", w.now().UnixNano()), &events.InitFailed{
				Node: w.id, Commitment: setup.Commitment, Error: err.Error(),
			})
		}
		return fmt.Errorf("initialize: %w", err)
	}
	if complete {
		return nil
	}
	return w.stored.tx(ctx, "initialized", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("complete_setup"), w.id); err != nil {
			return err
		}
		return w.emitTx(ctx, tx, "init", &events.InitComplete{Node: w.id})
	})
}

// setup returns the stored options of the identity's data, or stores new ones. A size that an
// operator sets replaces the stored one. The queue changes the size of complete data.
func (w *worker) setup(ctx context.Context) (PostSetup, bool, error) {
	options := w.dataOptionsFor(w.id)
	setup, complete, err := w.stored.storedSetup(ctx)
	setup.Dir = options.Dir
	setup.MaxFileSize = options.MaxFileSize
	if err == nil && !w.hasUnits && options.Units > 0 && options.Units != setup.Units {
		setup.Units = options.Units
		return setup, false, w.stored.tx(ctx, "units", func(tx pgx.Tx) error {
			return store.Exec(ctx, tx, statement("resize_setup"), w.id, setup.Units)
		})
	}
	if err == nil || !errors.Is(err, pgx.ErrNoRows) {
		return setup, complete, err
	}
	setup = PostSetup{Node: w.id, DataOptions: options}
	if setup.Commitment, err = w.chooseCommitment(ctx); err != nil {
		return setup, false, err
	}
	own, err := read.OptionsOf(ctx, w.deps.DB, w.id) // only now: syncing may have taken days
	if err != nil {
		return setup, false, err
	}
	setup.Units = cmp.Or(own.Units, options.Units, w.cfg.Units)
	return setup, false, w.stored.tx(ctx, "commitment", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("insert_setup"), w.id, setup.Commitment, setup.Units)
	})
}

func (s *progressStore) storedSetup(ctx context.Context) (setup PostSetup, complete bool, err error) {
	setup, err = store.Query[PostSetup](ctx, s.deps.DB, statement("setup"), s.id).Into(func(p *PostSetup) []any {
		return []any{&p.Commitment, &p.Units, &complete}
	}).One()
	setup.Node = s.id
	return setup, complete, err
}
