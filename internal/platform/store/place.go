package store

import (
	"context"
	"errors"
)

// ErrReplaced is what Config.Admit returns for a database that may lack commits which the pool's user has seen.
var ErrReplaced = errors.New("the database was replaced")

// ExecEvenIfReplaced is Exec for a statement that is right in any database, such as the release of a lease. The pool
// has no connection to a database that has replaced its own, so the statement then gets a separate connection.
func (db *DB) ExecEvenIfReplaced(ctx context.Context, sql string, args ...any) error {
	if err := Exec(ctx, db, sql, args...); !errors.Is(err, ErrReplaced) {
		return err
	}
	conn, err := db.connector.connect(ctx, &session{settings: db.session.settings})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()
	return Exec(ctx, conn, sql, args...)
}

// Place returns a text that changes when a database may have lost commits: after a failover, a recovery to a point
// in time, or the restore of a dump. It does not change with a restart, or with a snapshot of the server's disk.
func Place(ctx context.Context, q Querier) (string, error) {
	return Query[string](ctx, q, statement("place")).One()
}

// Identity returns a text that differs between databases that were created apart, such as one and the restore of its
// dump on another server. A standby has the identity of its primary.
func Identity(ctx context.Context, q Querier) (string, error) {
	return Query[string](ctx, q, statement("identity")).One()
}

// Incarnation returns a text that changes with Place, and also with each start of the server.
func Incarnation(ctx context.Context, q Querier) (text string, err error) {
	const started = " || ', started ' || extract(epoch FROM pg_postmaster_start_time())"
	return Query[string](ctx, q, statement("place")+started).One()
}

// Position is how far a database has come.
type Position struct {
	place string
	// flushed is the end of the write-ahead log on the disk, in bytes.
	flushed int64
}

// ReadPosition returns the current one.
func ReadPosition(ctx context.Context, q Querier) (p Position, err error) {
	const flushed = ", CASE WHEN pg_is_in_recovery() THEN 0 ELSE pg_current_wal_flush_lsn() - '0/0' END::bigint"
	return Query[Position](ctx, q, statement("place")+flushed).Into(func(p *Position) []any {
		return []any{&p.place, &p.flushed}
	}).One()
}

// Continues reports whether the database has all commits of a position that was read just before, or of the zero one.
// Unlike Place, it notices a snapshot of the server's disk.
func (p Position) Continues(before Position) bool {
	return before == Position{} || p.place == before.place && p.flushed >= before.flushed
}
