package store

import (
	"context"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// TerminateFrozen ends the sessions of other replicas that block this pool and have sent no statement for the time of
// silence, until ctx ends. Its own statements show that this process runs. So a transaction of a running process may
// take any time. It needs Config.Replicated, and has a connection of its own, because all others may be waiting.
func (db *DB) TerminateFrozen(ctx context.Context, silence time.Duration, log *slog.Logger) {
	for ctx.Err() == nil {
		err := db.terminateFrozen(ctx, silence, log)
		if actor.Sleep(ctx, silence/4) == nil && Permanent(err) { // services report an unavailable server
			log.Warn("terminating sessions of frozen replicas failed", telemetry.KeyErr, err)
			health.Of(log).Call(health.WorkFailing, "terminating sessions of frozen replicas", err)
		}
	}
}

// terminateFrozen uses one connection for as long as the pool would, so that no session outlives a rotation for good.
func (db *DB) terminateFrozen(ctx context.Context, silence time.Duration, log *slog.Logger) error {
	conn, err := db.connector.connect(ctx, new(session)) // only the login, and not its role, may end its sessions
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()
	opened := time.Now()
	lifetime := db.Config().MaxConnLifetime
	for actor.Sleep(ctx, silence/4) == nil {
		if err := db.terminateBlockers(ctx, conn, silence, log); err != nil {
			return err
		}
		if expired := lifetime > 0 && time.Since(opened) > lifetime; expired {
			break
		}
	}
	return nil
}

// terminateBlockers sends nothing while no connection of the pool is in use, because the pool then neither holds a lock
// nor waits for one.
func (db *DB) terminateBlockers(ctx context.Context, conn *pgx.Conn, silence time.Duration, log *slog.Logger) error {
	if db.Stat().AcquiredConns() == 0 {
		return nil
	}
	terminated, err := conn.Exec(ctx, statement("terminate_frozen"), silence.Seconds())
	if n := terminated.RowsAffected(); n > 0 {
		log.Warn("sessions of a frozen replica terminated", "count", n)
	}
	return err
}
