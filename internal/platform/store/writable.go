package store

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// failureTTL is how long a failed write is reported. Services write more often than that, and
// on an almost full disk only some writes fail.
const failureTTL = time.Minute

// writeFailures has the last write that failed because of the server, such as a full disk.
type writeFailures struct{ last atomic.Pointer[writeFailure] }

type writeFailure struct {
	at  time.Time
	err error
}

// watch records failed writes of all connections.
func (r *writeFailures) watch(cfg *pgconn.Config) {
	handle := cfg.OnPgError
	cfg.OnPgError = func(conn *pgconn.PgConn, err *pgconn.PgError) bool {
		switch err.Code {
		case "53100", "58030", "25006": // disk full, I/O error, read-only server
			r.last.Store(&writeFailure{time.Now(), err})
		}
		return handle(conn, err)
	}
}

// Writable returns an error if a write failed within the last minute because of the server.
func (db *DB) Writable() error {
	if r := db.connector.failures.last.Load(); r != nil && time.Since(r.at) < failureTTL {
		return fmt.Errorf("postgres write failed %s ago: %w", time.Since(r.at).Round(time.Second), r.err)
	}
	return nil
}
