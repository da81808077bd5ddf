package smeshing

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// initialization records that this node has begun to initialize an identity's PoST data.
type initialization struct {
	Commitment wire.ATXID
	Units      uint32
	Complete   bool
}

// initialization returns the stored initialization, or nil.
func (s *progressStore) initialization(ctx context.Context) (*initialization, error) {
	return store.Query[initialization](ctx, s.deps.DB, statement("initialization"), s.id).OrNil()
}

// ensureData initializes PoST data for a new identity. It does not replace data that has gone missing or may be
// elsewhere, unless an operator requests that.
func (w *worker) ensureData(ctx context.Context) error {
	found, err := w.lookForData(ctx)
	if err != nil {
		return fmt.Errorf("PoST data: %w", err)
	}
	if found {
		return nil
	}
	mustInitialize, err := w.waitForMissingData(ctx)
	if err != nil || !mustInitialize {
		return err
	}
	return w.initializeData(ctx)
}

// lookForData reports whether the identity has complete PoST data. If its key is new to this node, it reports false
// only after the sync, because only the network knows whether that key had data elsewhere.
func (w *worker) lookForData(ctx context.Context) (bool, error) {
	_, found, err := w.deps.PostProvider.Info(ctx, w.id)
	if err != nil || found {
		return found, err
	}
	begun, err := w.store.initialization(ctx)
	if err != nil {
		return false, err
	}
	if begun != nil {
		return false, nil // an initialization that this node has begun resumes without the sync
	}
	if err := w.waitSynced(ctx); err != nil {
		return false, err
	}
	_, found, err = w.deps.PostProvider.Info(ctx, w.id)
	return found, err
}

// initializeData begins or resumes the initialization of the identity's data, and returns when the data is complete.
// If the initialization was complete once before, its start and its end are not announced again.
func (w *worker) initializeData(ctx context.Context) error {
	options := w.dataOptionsFor(w.id)
	stored, err := w.ensureInitialization(ctx, options.Units)
	if err != nil {
		return err
	}
	setup, err := w.postSetup(ctx, stored, options)
	if err != nil {
		return err
	}

	w.status.setUntimedStep(ctx, read.StepInit)
	if !stored.Complete {
		w.status.emit(ctx, "init", &events.InitStart{Node: w.id, Commitment: setup.Commitment})
	}
	if _, err := w.deps.PostProvider.Initialize(ctx, setup); err != nil {
		if ctx.Err() == nil {
			w.status.emit(ctx, fmt.Sprintf("init/%d", w.now().UnixNano()), &events.InitFailed{
				Node: w.id, Commitment: setup.Commitment, Error: err.Error(),
			})
		}
		return fmt.Errorf("initialize: %w", err)
	}
	if stored.Complete {
		return nil
	}
	return w.store.fencedTx(ctx, "initialized", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("complete_initialization"), w.id); err != nil {
			return err
		}
		return w.emitTx(ctx, tx, "init", &events.InitComplete{Node: w.id})
	})
}

// ensureInitialization returns the stored initialization, or stores a new one. requestedUnits is the size from the
// node's data options, or 0. It replaces the stored size, unless the identity has a size of its own. Data that is
// complete and available does not get here: the task queue resizes it.
func (w *worker) ensureInitialization(ctx context.Context, requestedUnits uint32) (*initialization, error) {
	stored, err := w.store.initialization(ctx)
	if err != nil {
		return nil, err
	}
	if stored == nil {
		return w.createInitialization(ctx, requestedUnits)
	}
	sizeChanged := requestedUnits > 0 && requestedUnits != stored.Units
	if !sizeChanged || w.hasOwnUnits {
		return stored, nil
	}
	err = w.store.fencedTx(ctx, "units", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("resize_initialization"), w.id, requestedUnits)
	})
	return &initialization{Commitment: stored.Commitment, Units: requestedUnits}, err
}

// createInitialization chooses and stores the commitment and the size of new data. The identity's own size goes before
// requestedUnits, and that goes before the configured size.
func (w *worker) createInitialization(ctx context.Context, requestedUnits uint32) (*initialization, error) {
	commitment, err := w.chooseCommitment(ctx)
	if err != nil {
		return nil, err
	}
	// The options are read only now, because chooseCommitment may have waited days for the sync.
	identityOptions, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return nil, err
	}
	units := cmp.Or(identityOptions.Units, requestedUnits, w.cfg.Units)
	err = w.store.fencedTx(ctx, "commitment", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("insert_initialization"), w.id, commitment, units)
	})
	return &initialization{Commitment: commitment, Units: units}, err
}

// postSetup describes the data that the PostProvider must initialize. The commitment in the identity's ATXs goes before
// the stored commitment, which may have been chosen before those ATXs arrived.
func (w *worker) postSetup(
	ctx context.Context, stored *initialization, options contract.DataOptions,
) (PostSetup, error) {
	commitment, err := w.store.publishedCommitment(ctx)
	if store.NotFound(err) {
		commitment = stored.Commitment
	} else if err != nil {
		return PostSetup{}, err
	}
	options.Units = stored.Units
	return PostSetup{
		Node:         w.id,
		Commitment:   commitment,
		DataOptions:  options,
		Registration: w.times().RoundStart(w.currentEpoch() + 1),
	}, nil
}
