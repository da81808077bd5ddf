package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
)

// Write runs f in a transaction that fails if this process has lost its leadership. It
// may run f several times.
func (e *Engine) Write(ctx context.Context, f func(tx pgx.Tx) error) error { return e.write(ctx, f) }

func (e *Engine) write(ctx context.Context, f func(tx pgx.Tx) error) error {
	err := store.RetryTx(ctx, e.deps.DB, func(tx pgx.Tx) error {
		if e.deps.Fence != nil {
			if err := e.deps.Fence(ctx, tx); err != nil {
				return err
			}
		}
		return f(tx)
	})
	if e.emitted.Swap(false) {
		e.deps.Notify()
	}
	return err
}

// emitTx adds events to the outbox, if there is one; write notifies the relay after the
// commit.
func (e *Engine) emitTx(ctx context.Context, tx pgx.Tx, bodies ...events.Body) error {
	if e.deps.Notify == nil || len(bodies) == 0 {
		return nil
	}
	out := make([]contract.Outgoing, 0, len(bodies))
	for _, body := range bodies {
		o, err := events.New(contract.ConsensusService, e.deps.Now(), "", body)
		if err != nil {
			return err
		}
		out = append(out, o)
	}
	e.emitted.Store(true)
	return outbox.AddTx(ctx, tx, out...)
}
