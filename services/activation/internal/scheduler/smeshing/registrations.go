package smeshing

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// registrationRow is a registration of a worker's identity, with its event.
type registrationRow struct {
	registration
	owner *identity
	event contract.Outgoing
}

// saveRegistration stores a registration and its event, in one batch with other identities that the PoET has accepted.
// Like fencedTx, it returns errLeaseLost if the worker no longer holds the identity.
func (s *progressStore) saveRegistration(ctx context.Context, publish wire.EpochID, r registration) error {
	if err := s.failpoint("before registration"); err != nil {
		return err
	}
	event, err := s.event(fmt.Sprintf("%d/%s", publish, r.Poet), &events.PoetRegistered{
		Node: s.id, URL: r.Poet, Round: r.Round,
	})
	if err != nil {
		return err
	}
	held, err := s.registrationWriters[r.Poet].Do(ctx, registrationRow{r, s.identity, event})
	if err != nil {
		return fmt.Errorf("store registration: %w", err)
	}
	if !held {
		return errLeaseLost
	}
	return s.failpoint("after registration")
}

// saveRegistrations stores a batch of registrations with their events, but only for the identities that this process
// still holds. It reports for each row whether its identity is held.
func (s *Smesher) saveRegistrations(ctx context.Context, rows []registrationRow) (held []bool, err error) {
	defer s.deps.NotifyOutbox()
	ids := slicesx.Map(rows, func(r *registrationRow) wire.NodeID { return r.owner.id })
	leases := slicesx.Map(rows, func(r *registrationRow) string { return r.owner.lease })
	terms := slicesx.Map(rows, func(r *registrationRow) lease.Term { return r.owner.term })
	err = store.RetryTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		held = make([]bool, len(rows))
		heldIndices, err := store.Query[int](ctx, tx, statement("lock_holders"), ids, leases, terms).All()
		if err != nil {
			return err
		}
		var heldRows []registrationRow
		var messages []contract.Outgoing
		for _, i := range heldIndices {
			held[i] = true
			heldRows = append(heldRows, rows[i])
			messages = append(messages, rows[i].event)
		}
		if err := insertRegistrations(ctx, tx, heldRows...); err != nil {
			return err
		}
		return outbox.AddTx(ctx, tx, messages...)
	})
	return held, err
}

func insertRegistrations(ctx context.Context, tx pgx.Tx, rows ...registrationRow) error {
	return store.Exec(ctx, tx, statement("save_registrations"), pgx.StrictNamedArgs{
		"node_ids":   slicesx.Map(rows, func(r *registrationRow) []byte { return r.owner.id[:] }),
		"poets":      slicesx.Map(rows, func(r *registrationRow) string { return r.Poet }),
		"poet_keys":  slicesx.Map(rows, func(r *registrationRow) []byte { return r.Key }),
		"challenges": slicesx.Map(rows, func(r *registrationRow) []byte { return r.Challenge[:] }),
		"rounds":     slicesx.Map(rows, func(r *registrationRow) string { return r.Round }),
		"round_ends": slicesx.Map(rows, func(r *registrationRow) int64 { return r.End.UnixNano() }),
	})
}

// saveRegistrationWithRetries retries until the database is available, because a registration cannot be requested
// again once its round has started.
func (w *worker) saveRegistrationWithRetries(ctx context.Context, publish wire.EpochID, r registration) error {
	backoff := actor.Backoff{Initial: time.Second, Max: time.Minute}
	for failures := 1; ; failures++ {
		err := w.store.saveRegistration(ctx, publish, r)
		if err == nil {
			return nil
		}
		retryIsUseless := endsWorker(err) || store.Permanent(err) || ctx.Err() != nil
		if retryIsUseless {
			return err
		}
		w.log.Warn("storing registration failed; retrying", "poet", r.Poet, "err", err)
		if err := w.deps.Clock.Sleep(ctx, w.retryAt(backoff.Pause(failures))); err != nil {
			return err
		}
	}
}
