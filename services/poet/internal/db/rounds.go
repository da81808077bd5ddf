package db

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
)

// ErrClosed means that the round no longer accepts registrations.
var ErrClosed = errors.New("round is closed")

// Worker is the name of the lease of the process that closes and works on rounds.
const Worker = "worker"

// Open creates an open round, unless the round exists.
func Open(ctx context.Context, db *store.DB, round uint32) error {
	_, err := db.Exec(ctx, `INSERT INTO rounds (round) VALUES ($1) ON CONFLICT DO NOTHING`, int64(round))
	if err != nil {
		return fmt.Errorf("open round %d: %w", round, err)
	}
	return nil
}

// Newest returns the newest round; ok is false if there is none.
func Newest(ctx context.Context, db *store.DB) (round uint32, closed, ok bool, err error) {
	var number int64
	err = db.QueryRow(ctx, `SELECT round, closed_at IS NOT NULL FROM rounds ORDER BY round DESC LIMIT 1`).Scan(&number,
		&closed)
	if store.NotFound(err) {
		return 0, false, false, nil
	}
	if err != nil {
		return 0, false, false, fmt.Errorf("read newest round: %w", err)
	}
	return uint32(number), closed, true, nil
}

// Unproved returns the closed rounds without a proof, oldest first.
func Unproved(ctx context.Context, db *store.DB) ([]uint32, error) {
	rows, err := db.Query(ctx, `SELECT r.round FROM rounds r LEFT JOIN proofs p USING (round)
		WHERE r.closed_at IS NOT NULL AND r.skipped IS NULL AND p.round IS NULL ORDER BY r.round`)
	if err != nil {
		return nil, fmt.Errorf("read closed rounds: %w", err)
	}
	out, err := pgx.CollectRows(rows, pgx.RowTo[uint32])
	if err != nil {
		return nil, fmt.Errorf("read closed rounds: %w", err)
	}
	return out, nil
}

// fenced runs a transaction of the worker. It fails if another replica has the lease.
func fenced(ctx context.Context, db *store.DB, term lease.Leadership, f func(tx pgx.Tx) error) error {
	return store.RetryTx(ctx, db, func(tx pgx.Tx) error {
		if err := term.Fence(ctx, tx); err != nil {
			return err
		}
		return f(tx)
	})
}

// Close ends the registration of a round. A repeat changes nothing.
func Close(ctx context.Context, db *store.DB, term lease.Leadership, round uint32) error {
	err := fenced(ctx, db, term, func(tx pgx.Tx) error {
		// The update waits for registrations that are being written.
		_, err := tx.Exec(ctx, `UPDATE rounds SET closed_at = clock_timestamp() WHERE round = $1 AND closed_at IS NULL`,
			int64(round))
		return err
	})
	if err != nil {
		return fmt.Errorf("close round %d: %w", round, err)
	}
	return nil
}

// Skip marks a round as lost, with the reason. It will have no proof.
func Skip(ctx context.Context, db *store.DB, term lease.Leadership, round uint32, why string) error {
	err := fenced(ctx, db, term, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `UPDATE rounds SET skipped = $2 WHERE round = $1`, int64(round), why)
		return err
	})
	if err != nil {
		return fmt.Errorf("skip round %d: %w", round, err)
	}
	return nil
}

// Challenges yields the members of a closed round in the order of their registrants' ids (spec 03 §5), or ends with an
// error. It reads them in pages, and no query is open during yield.
func Challenges(ctx context.Context, db *store.DB, round uint32) iter.Seq2[poet.Node, error] {
	const pageSize = 1 << 14
	return func(yield func(poet.Node, error) bool) {
		node, challenge := []byte{}, []byte{}
		for page := make([]poet.Node, pageSize); len(page) == pageSize; {
			page = page[:0]
			rows, err := db.Query(ctx, statement("members"), int64(round), node, pageSize)
			if err == nil {
				_, err = pgx.ForEachRow(rows, []any{&node, &challenge}, func() error {
					page = append(page, poet.Node(challenge))
					return nil
				})
			}
			if err != nil {
				yield(poet.Node{}, fmt.Errorf("read registrations of round %d: %w", round, err))
				return
			}
			for _, member := range page {
				if !yield(member, nil) {
					return
				}
			}
		}
	}
}
