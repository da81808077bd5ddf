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
	return store.Exec(ctx, db, statement("open_round"), round)
}

// Closed reports whether the registration of a round is over. It is also for a round that was left out. ok is false if
// the round is yet to be opened. Rounds after the next one do not count: a wrong clock has opened them.
func Closed(ctx context.Context, db *store.DB, round uint32) (closed, ok bool, err error) {
	return store.Query[bool](ctx, db, statement("closed"), round).Find()
}

// Unproved returns the closed rounds without a proof, oldest first.
func Unproved(ctx context.Context, db *store.DB) ([]uint32, error) {
	return store.Query[uint32](ctx, db, statement("unproved")).All()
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

// Late is the reason for skipping a round that had ended before its work began.
const Late = "over before work began"

// Advance opens a round, and ends the registration of those before it. Rounds that a wrong clock had skipped before
// their end get their time back. A repeat changes nothing.
func Advance(ctx context.Context, db *store.DB, term lease.Leadership, open uint32) error {
	err := fenced(ctx, db, term, func(tx pgx.Tx) error {
		// The update waits for registrations that are being written.
		return store.Exec(ctx, tx, statement("reopen_rounds"), open, Late)
	})
	if err != nil {
		return fmt.Errorf("close the rounds before %d: %w", open, err)
	}
	return Open(ctx, db, open)
}

// Skip marks a round as lost, with the reason. It will have no proof.
func Skip(ctx context.Context, db *store.DB, term lease.Leadership, round uint32, why string) error {
	err := fenced(ctx, db, term, func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("skip_round"), round, why)
	})
	if err != nil {
		return fmt.Errorf("skip round %d: %w", round, err)
	}
	return nil
}

// NthLastProved returns the oldest of the last n proved rounds before a round; 0 if fewer have a proof.
func NthLastProved(ctx context.Context, db *store.DB, n int, before uint32) (uint32, error) {
	args := pgx.StrictNamedArgs{"before": before, "newer": n - 1}
	return store.Query[uint32](ctx, db, statement("nth_last_proved"), args).OrZero()
}

// DeleteRoundsBefore deletes rounds with all their rows. It is not fenced: any replica may do it, and millions of
// registrations would hold the lease's row for too long.
func DeleteRoundsBefore(ctx context.Context, db *store.DB, round uint32) error {
	return store.Exec(ctx, db, statement("delete_rounds"), pgx.StrictNamedArgs{"before": round})
}

// Challenges yields the members of a closed round in the order of their registrants' ids (spec 03 §5), or ends with an
// error. It reads them in pages, and no query is open during yield.
func Challenges(ctx context.Context, db *store.DB, round uint32) iter.Seq2[poet.Node, error] {
	const pageSize = 1 << 14
	return func(yield func(poet.Node, error) bool) {
		lastNode := []byte{} // each row sets it, so that the next page starts after the last row
		for page := make([]poet.Node, pageSize); len(page) == pageSize; {
			page = page[:0]
			err := store.Query[poet.Node](ctx, db, statement("members"), round, lastNode, pageSize).
				Into(func(challenge *poet.Node) []any { return []any{&lastNode, challenge} }).
				Each(func(challenge poet.Node) { page = append(page, challenge) })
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
