package health

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	// lockWait is how long a service may wait for another client. A migration gives up its attempts earlier.
	lockWait = 1500 * time.Millisecond
	// ownLockWait is how long a service may wait for its own transactions.
	ownLockWait = 5 * time.Minute
	// tableLockAge is how long a client may keep all writers out of a table while none is seen to wait.
	tableLockAge = 5 * time.Second
)

// Lock is a lock of Postgres that holds up services, or a commit that waits.
type Lock struct {
	// Table is empty if the lock is on something else.
	Table string
	// PID, User and Application describe the session that holds it.
	PID               int32
	User, Application string
	// Age is the age of the holder's transaction, and Statement the name of a statement that waits. Postgres shows
	// both only to a role with pg_read_all_stats.
	Age       time.Duration
	Statement string
	// CommitWait is the wait event of a commit that does not end, such as SyncRep; empty for a lock.
	CommitWait string
}

// WaitsForStandby reports whether the session's commit waits for a synchronous standby.
func (l *Lock) WaitsForStandby() bool { return l.CommitWait == "SyncRep" }

func (l *Lock) columns() store.Columns {
	return store.Columns{
		"relation": &l.Table, "pid": &l.PID, "usename": &l.User, "application_name": &l.Application,
		"age": &l.Age, "statement": &l.Statement, "commit_wait": &l.CommitWait,
	}
}

// BlockingLock returns the oldest lock that holds up services, or nil. It reads no table of a service, so it does not
// wait for that lock itself.
func BlockingLock(ctx context.Context, q store.Querier) (*Lock, error) {
	return store.Query[Lock](ctx, q, statement("blocking_lock"), pgx.StrictNamedArgs{
		"reader": store.ReaderRole, "wait": lockWait, "own_wait": ownLockWait, "table_lock_age": tableLockAge,
	}).IntoNamed((*Lock).columns).OrNil()
}
