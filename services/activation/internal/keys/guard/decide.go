package guard

import (
	"bytes"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// transact decides claims and commits their rows, in two round trips to Postgres: hare rounds wait
// for it.
func (g *Guard) transact(ctx context.Context, claims []claim, results []SignResult) error {
	conn, err := g.db.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	defer conn.Release()
	defer func() {
		if conn.Conn().PgConn().TxStatus() != 'I' {
			_, _ = conn.Exec(context.WithoutCancel(ctx), "ROLLBACK")
		}
	}()
	if err := g.decide(ctx, conn, claims, results); err != nil {
		return err
	}
	return g.commit(ctx, conn, claims, results)
}

// decide fills in the results of claims. It may run again after a deadlock.
func (g *Guard) decide(ctx context.Context, tx batcher, claims []claim, results []SignResult) error {
	if err := g.step(beforeWrite); err != nil {
		return err
	}
	var open []int
	for i := range claims {
		if claims[i].term != 0 {
			open = append(open, i)
		}
	}
	b := new(pgx.Batch)
	b.Queue("BEGIN")
	b.Queue(statement("begin"))
	// Rows that another transaction committed while the statement ran are visible only
	// to the next statement.
	for range 3 {
		var err error
		if open, err = g.claimOnce(ctx, tx, b, claims, results, open); err != nil || len(open) == 0 {
			return err
		}
		b = new(pgx.Batch)
	}
	return fmt.Errorf("%d slots are signed by a transaction that is not visible", len(open))
}

// batcher is a connection.
type batcher interface {
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// commit writes the audit and commits. After an error nothing is signed.
func (g *Guard) commit(ctx context.Context, tx batcher, claims []claim, results []SignResult) error {
	if err := g.step(beforeCommit); err != nil {
		return err
	}
	b, committed := new(pgx.Batch), false
	g.audit(b, claims, results)
	b.Queue("COMMIT").Exec(func(tag pgconn.CommandTag) error {
		committed = tag.String() == "COMMIT" // a failed transaction returns ROLLBACK
		return nil
	})
	if err := tx.SendBatch(ctx, b).Close(); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	if !committed {
		return fmt.Errorf("commit: %w", pgx.ErrTxCommitRollback)
	}
	g.metrics.Audited.Add(float64(len(claims)))
	return nil
}

// claimOnce queues the statement for the open claims behind what the batch holds, and sends the
// batch.
func (g *Guard) claimOnce(
	ctx context.Context, tx batcher, b *pgx.Batch, claims []claim, results []SignResult, open []int,
) (unseen []int, err error) {
	b.Queue(statement("sign_slots"),
		store.Column(open, func(i *int) int32 { return int32(*i) }),
		store.Column(open, func(i *int) []byte { return claims[*i].id[:] }),
		store.Column(open, func(i *int) int16 { return int16(claims[*i].slot.Kind) }),
		store.Column(open, func(i *int) int64 { return int64(claims[*i].slot.Major) }),
		store.Column(open, func(i *int) int64 { return int64(claims[*i].slot.Minor) }),
		store.Column(open, func(i *int) []byte { return claims[*i].hash[:] }),
		store.Column(open, func(i *int) int64 { return int64(claims[*i].term) }),
		store.Column(open, func(i *int) string { return LeaseName(claims[*i].id) }),
		store.Column(open, func(i *int) bool { return claims[*i].slot.Guarded() }),
	).Query(func(rows pgx.Rows) error {
		var i int32
		var owned, quarantined bool
		var fresh, old pgtype.DriverBytes
		seen := 0
		_, err := pgx.ForEachRow(rows, []any{&i, &owned, &quarantined, &fresh, &old}, func() error {
			seen++
			c, v := &claims[i], &results[i]
			switch signed := firstOf(fresh, old); {
			case !owned:
				*v = SignResult{Outcome: NotHeld, Reason: ReasonStaleTerm}
			case quarantined:
				*v = SignResult{Outcome: Refused, Reason: ReasonQuarantine}
			case !c.slot.Guarded():
				*v = SignResult{Outcome: Signed}
			case signed == nil:
				unseen = append(unseen, int(i))
			case bytes.Equal(signed, c.hash[:]):
				*v = SignResult{Outcome: Signed}
			default:
				*v = SignResult{Outcome: Refused, Reason: ReasonConflict}
			}
			return nil
		})
		if err == nil && seen != len(open) {
			err = fmt.Errorf("%d results for %d claims", seen, len(open))
		}
		return err
	})
	if err := tx.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("claim slots: %w", err)
	}
	return unseen, nil
}

func firstOf(a, b []byte) []byte {
	if a != nil {
		return a
	}
	return b
}

// event is a row of the audit table.
type event struct {
	*claim
	name, detail string
}

func (g *Guard) audit(b *pgx.Batch, claims []claim, results []SignResult) {
	events := make([]event, len(claims))
	for i := range claims {
		events[i] = event{&claims[i], results[i].Outcome.String(), results[i].Reason}
	}
	b.Queue(statement("audit"),
		store.Column(events, func(e *event) []byte { return e.id[:] }),
		store.Column(events, func(e *event) string { return e.name }),
		store.Column(events, func(e *event) int16 { return int16(e.slot.Kind) }),
		store.Column(events, func(e *event) int64 { return int64(e.slot.Major) }),
		store.Column(events, func(e *event) int64 { return int64(e.slot.Minor) }),
		store.Column(events, func(e *event) []byte {
			if wire.IsZero(e.hash) {
				return nil
			}
			return e.hash[:]
		}),
		store.Column(events, func(e *event) int64 { return int64(e.term) }),
		store.Column(events, func(e *event) string { return e.detail }))
}
