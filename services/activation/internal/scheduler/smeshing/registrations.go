package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// registrationRow is a registration of a worker's identity, with its event.
type registrationRow struct {
	registration
	w     *identity
	event contract.Outgoing
}

// saveRegistration does what tx does, together with other identities that the PoET has accepted.
func (s *progressStore) saveRegistration(ctx context.Context, publish wire.EpochID, r registration) error {
	if err := s.step("before registration"); err != nil {
		return err
	}
	event, err := s.event(fmt.Sprintf("%d/%s", publish, r.Poet), &events.PoetRegistered{
		Node: s.id, URL: r.Poet, Round: r.Round,
	})
	if err != nil {
		return err
	}
	held, err := s.registering[r.Poet].Do(ctx, registrationRow{r, s.identity, event})
	if err != nil {
		return fmt.Errorf("store registration: %w", err)
	}
	if !held {
		return errLost
	}
	return s.step("after registration")
}

// saveRegistrations reports for each row whether its identity is still held; only those rows are stored.
func (s *Smesher) saveRegistrations(ctx context.Context, rows []registrationRow) (held []bool, err error) {
	defer s.deps.NotifyOutbox()
	err = store.RetryTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		var accepted []registrationRow
		held = make([]bool, len(rows))
		holders := store.Query[int](ctx, tx, statement("lock_holders"),
			store.Column(rows, func(r *registrationRow) wire.NodeID { return r.w.id }),
			store.Column(rows, func(r *registrationRow) string { return r.w.lease }),
			store.Column(rows, func(r *registrationRow) lease.Term { return r.w.term }))
		if err := holders.Each(func(at int) {
			held[at-1] = true
			accepted = append(accepted, rows[at-1])
		}); err != nil {
			return err
		}
		if err := insertRegistrations(ctx, tx, accepted...); err != nil {
			return err
		}
		return outbox.AddTx(ctx, tx,
			store.Column(accepted, func(r *registrationRow) contract.Outgoing { return r.event })...)
	})
	return held, err
}

func insertRegistrations(ctx context.Context, tx pgx.Tx, rows ...registrationRow) error {
	return store.Exec(ctx, tx, statement("save_registrations"),
		store.Column(rows, func(r *registrationRow) []byte { return r.w.id[:] }),
		store.Column(rows, func(r *registrationRow) string { return r.Poet }),
		store.Column(rows, func(r *registrationRow) []byte { return r.Key }),
		store.Column(rows, func(r *registrationRow) []byte { return r.Challenge[:] }),
		store.Column(rows, func(r *registrationRow) string { return r.Round }),
		store.Column(rows, func(r *registrationRow) int64 { return r.End.UnixNano() }))
}

// storeRegistration retries until the database is available, because a registration cannot be
// requested again once its round has begun.
func (w *worker) storeRegistration(ctx context.Context, publish wire.EpochID, r registration) error {
	for failures := 1; ; failures++ {
		err := w.stored.saveRegistration(ctx, publish, r)
		if err == nil || errors.Is(err, errLost) || errors.Is(err, errCrash) || store.Permanent(err) ||
			ctx.Err() != nil {
			return err
		}
		w.log.Warn("storing registration failed; retrying", "poet", r.Poet, "err", err)
		if err := w.deps.Clock.Sleep(ctx, w.retryAt(storeBackoff().Pause(failures))); err != nil {
			return err
		}
	}
}

// storeBackoff is for results that could not be stored.
func storeBackoff() actor.Backoff { return actor.Backoff{Initial: time.Second, Max: time.Minute} }
