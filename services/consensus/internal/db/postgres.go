package db

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
)

// Fence fails a transaction once this process has lost its leadership.
type Fence func(ctx context.Context, tx pgx.Tx) error

// Postgres returns the tables in a database. A process without replicas needs no fence. notify is
// called for new rows in the outbox; without it there is no outbox, and messages are dropped.
func Postgres(pool *store.DB, fence Fence, notify func()) Tables {
	return &postgres{queries: queries{pool}, pool: pool, fence: fence, notify: notify}
}

// On returns the queries in a transaction of the caller.
func On(tx pgx.Tx) Queries { return queries{tx} }

type postgres struct {
	queries
	pool   *store.DB
	fence  Fence
	notify func()
}

// queries runs statements on a pool or in a transaction.
type queries struct{ conn }

type conn interface {
	store.Execer
	store.Querier
	store.Beginner
}

var errNoTransaction = errors.New("the outbox is written only in a transaction of the leader")

// Emit implements Queries.
func (queries) Emit(context.Context, ...contract.Outgoing) error { return errNoTransaction }

// Write implements Tables.
func (p *postgres) Write(ctx context.Context, f func(Queries) error) error {
	t := &transaction{outbox: p.notify != nil}
	err := store.RetryTx(ctx, p.pool, func(tx pgx.Tx) error {
		t.queries = queries{tx}
		t.tx = tx
		if err := f(t); err != nil || p.fence == nil {
			return err
		}
		return p.fence(ctx, tx)
	})
	if t.hasEmitted { // also after an error: a commit may succeed without a reply
		p.notify()
	}
	return err
}

// transaction is one of Write.
type transaction struct {
	queries
	tx         pgx.Tx
	outbox     bool
	hasEmitted bool
}

// Emit implements Queries.
func (t *transaction) Emit(ctx context.Context, messages ...contract.Outgoing) error {
	if !t.outbox || len(messages) == 0 {
		return nil
	}
	t.hasEmitted = true
	return outbox.AddTx(ctx, t.tx, messages...)
}
