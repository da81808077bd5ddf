package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/state"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	stateservice "github.com/smeshery/smeshery/services/state"
)

// Config selects a checkpoint (spec 07 §11.4).
type Config struct {
	// URI is the URL of the file; empty is no recovery.
	URI string
	// Layer is the first layer of the new history.
	Layer wire.LayerID
	// PreserveOwn preserves the ATXs that the next ATXs of local identities depend on.
	PreserveOwn bool
}

// Deps are the dependencies of Recover; all but Ending are required.
type Deps struct {
	// Database is the URL of a migrated database of this network, with the login of its owner.
	Database string
	Network  network.Params
	Now      func() time.Time
	Log      *slog.Logger
	// SessionTimeout is how long to wait for the sessions of services to end; 0 is 10 s.
	SessionTimeout time.Duration
}

// Errors of a recovery.
var (
	// ErrNoLayer: the first layer of the new history is not configured.
	ErrNoLayer = errors.New("--recovery-layer is missing: the layer to continue from")
	// ErrNoHistory: neither the checkpoint nor a history is available.
	ErrNoHistory = errors.New(
		"this node has no history of the network; make the checkpoint available at that address, then start again")
	// ErrInUse: services of other processes are connected to the database.
	ErrInUse = errors.New(
		"services use the database; stop all processes of this node, then start them with the recovery configured")
	// ErrRole: the role is not allowed to change schemas.
	ErrRole = errors.New(
		"this role is not allowed to change schemas; use the login of smeshery migrate for the first start")
)

// timeout is for a whole recovery, including waiting for that of another process. With
// millions of ATXs it takes minutes, and the download may be slow.
const timeout = 2 * time.Hour

// Recover replaces the history with a checkpoint, unless the database already has this one or
// a later one. It returns the restored layer; 0 if none was ever restored.
func Recover(ctx context.Context, cfg Config, deps Deps) (wire.LayerID, error) {
	if cfg.Layer == 0 {
		return 0, ErrNoLayer
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := lock(ctx, deps.Database)
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	have, found, err := state.ReadGenesis(ctx, conn)
	switch store.Code(err) {
	case "42P01", "3F000", "42703": // no such table, schema, column
		err = store.ErrSchemaTooOld
	}
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	if needed, _ := checkpoint.Recovery(have.Restored, cfg.Layer); !needed {
		deps.Log.Info("checkpoint already restored", "layer", have.Restored)
		return have.Restored, nil
	}
	deps.Log.Info("downloading checkpoint", "uri", cfg.URI)
	raw, err := fetch(ctx, cfg.URI, maxSize)
	if errors.Is(err, errNone) {
		if !found && deps.Network.Genesis.Time.Before(deps.Now()) {
			return 0, fmt.Errorf("recovery: %w: %w", err, ErrNoHistory)
		}
		deps.Log.Warn("checkpoint not available; continuing with the existing history", "uri", cfg.URI, "err", err)
		return have.Restored, nil
	}
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	snapshot, err := checkpoint.Read(raw, cfg.Layer)
	if err != nil {
		return 0, fmt.Errorf("recovery: %s: %w", cfg.URI, err)
	}
	if err := restore(ctx, conn, &cfg, &deps, snapshot); err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	return cfg.Layer, nil
}

// lock acquires the advisory lock, which other recovering processes may hold. It is released
// when the session ends.
func lock(ctx context.Context, database string) (*pgx.Conn, error) {
	conn, err := store.Connect(ctx, database)
	if err != nil {
		return nil, err
	}
	const sql = "SELECT pg_advisory_lock(hashtextextended('smeshery recovery ' || current_database(), 0))"
	if _, err := conn.Exec(ctx, sql); err != nil {
		return nil, errors.Join(err, conn.Close(context.WithoutCancel(ctx)))
	}
	return conn, nil
}

func restore(ctx context.Context, conn *pgx.Conn, cfg *Config, deps *Deps, s *checkpoint.Snapshot) error {
	if err := waitForServices(ctx, conn, cmp.Or(deps.SessionTimeout, sessionTimeout)); err != nil {
		return err
	}
	n := deps.Network
	n.Restored = cfg.Layer
	backup := fmt.Sprintf("backup_%d_", deps.Now().Unix())
	var preserved *checkpoint.Preserved
	err := store.InTx(ctx, conn, func(tx pgx.Tx) (err error) {
		if err = store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		if preserved, err = activation.RestoreTx(ctx, tx, &n, backup+"activation", s, cfg.PreserveOwn); err != nil {
			return err
		}
		if err = consensus.RestoreTx(ctx, tx, &n, backup+"consensus"); err != nil {
			return err
		}
		return stateservice.RestoreTx(ctx, tx, &n, backup+"state", s.Accounts)
	})
	if store.Code(err) == "42501" {
		return fmt.Errorf("%w: %w", ErrRole, err)
	}
	if err != nil {
		return err
	}
	for _, f := range preserved.Failed {
		deps.Log.Warn("preserving ATXs of a local identity failed", "smesher", f.Smesher, "err", f.Err)
	}
	deps.Log.Info("checkpoint restored", "uri", cfg.URI, "layer", cfg.Layer, "accounts", len(s.Accounts),
		"atxs", len(s.ATXs),
		"marriages", len(s.Marriages), "preserved", len(preserved.ATXs), "backup", backup+"*")
	return nil
}

// How long, and how often, to check for sessions of services.
const (
	sessionTimeout = 10 * time.Second
	sessionPoll    = 200 * time.Millisecond
)

// waitForServices waits until no service is connected, since services cache the old history.
// Services that connect later check the restored layer.
func waitForServices(ctx context.Context, conn *pgx.Conn, timeout time.Duration) error {
	ending, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	tick := time.NewTicker(sessionPoll)
	defer tick.Stop()
	for {
		var n int
		err := conn.QueryRow(ctx, `SELECT count(*) FROM pg_stat_activity
			WHERE datname = current_database() AND application_name ~ ' (activation|consensus|state)$'`).Scan(&n)
		if err != nil || n == 0 {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ending.Done():
			return fmt.Errorf("%w (%d sessions)", ErrInUse, n)
		}
	}
}
