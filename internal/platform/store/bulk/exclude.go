package bulk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Reasons why a loader and a node exclude each other.
var (
	// ErrInUse: services are connected to the database.
	ErrInUse = errors.New("services are using the database; stop all of this node's processes, then try again")
	// ErrIncomplete: the database has a part of a snapshot.
	ErrIncomplete = errors.New("a snapshot import has not finished; repeat `smeshery node snapshot import` to resume " +
		"it, or run `smeshery node snapshot discard`")
)

// CheckComplete returns ErrIncomplete while the schema exists in which an import records its progress. Every role
// can see that.
func CheckComplete(ctx context.Context, q store.Querier) error {
	importing, err := store.Query[bool](ctx, q, statement("importing")).One()
	if err != nil {
		return err
	}
	if importing {
		return ErrIncomplete
	}
	return nil
}

// sessionPoll is the pause between two checks for sessions.
const sessionPoll = 200 * time.Millisecond

// AwaitIdle waits until no service is connected that caches the history. With readers, it also waits for processes
// that only read, which includes a node that is starting. The error is ErrInUse after timeout.
func AwaitIdle(ctx context.Context, conn *pgx.Conn, timeout time.Duration, readers bool) error {
	for deadline := time.Now().Add(timeout); ; {
		// Otherwise a transaction always sees the sessions of its first query.
		if err := store.Exec(ctx, conn, statement("refresh_sessions")); err != nil {
			return err
		}
		n, err := store.Query[int](ctx, conn, statement("sessions"), readers, store.ReaderRole).One()
		if err != nil || n == 0 {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%w (%d sessions)", ErrInUse, n)
		}
		if err := actor.Sleep(ctx, sessionPoll); err != nil {
			return err
		}
	}
}
