package store

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// ErrPooler is returned for a connection pooler that does not give each client a session of its own.
var ErrPooler = errors.New("the connection pooler shares sessions among clients, but roles, settings and prepared " +
	"statements belong to a session; set its pool_mode to session, or connect to Postgres directly")

// session configures new connections with a statement. Poolers refuse most settings as parameters of a login, and
// target_session_attrs=read-write would refuse a login that is read-only.
type session struct {
	// settings are in addition to commonSettings.
	settings map[string]string
	// admit is Config.Admit.
	admit func(context.Context, Querier) error
	// checked is set once a pooler is known to be in session mode.
	checked atomic.Bool
}

// start prepares a connection that has just logged in.
func (s *session) start(ctx context.Context, conn *pgx.Conn) error {
	rememberPassword(conn.Config())
	registerTypes(conn.TypeMap())
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second) // a pool connects without a deadline
	defer cancel()
	if err := s.configure(ctx, conn); err != nil || s.admit == nil {
		return err
	}
	return s.admit(ctx, conn)
}

// configure applies the settings, and refuses a pooler that is not in session mode.
func (s *session) configure(ctx context.Context, conn *pgx.Conn) error {
	settings, err := commonSettings(ctx, conn)
	if err != nil {
		return err
	}
	maps.Copy(settings, s.settings)
	names := slices.Collect(maps.Keys(settings))
	var backend uint32
	err = conn.QueryRow(ctx, statement("configure"), pgx.QueryExecModeExec, names,
		slicesx.Map(names, func(name *string) string { return settings[*name] })).Scan(&backend, nil)
	if err != nil {
		return err
	}
	isDirect := backend == conn.PgConn().PID() // a pooler makes up a process id
	if isDirect || s.checked.Load() {
		return nil
	}
	err = requireSessionMode(ctx, conn, backend)
	s.checked.Store(err == nil)
	return err
}

// requireSessionMode checks that a connection stays with its backend, and that a second one never gets that backend.
func requireSessionMode(ctx context.Context, conn *pgx.Conn, backend uint32) error {
	second, err := pgx.ConnectConfig(ctx, conn.Config())
	if err != nil {
		return err
	}
	defer func() { _ = second.Close(ctx) }()
	for _, c := range slices.Repeat([]*pgx.Conn{second, conn}, 4) {
		now, err := Query[uint32](ctx, c, statement("backend"), pgx.QueryExecModeExec).One()
		if err != nil {
			return err
		}
		if (now == backend) != (c == conn) {
			return ErrPooler
		}
	}
	return nil
}
