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
	conn, err := store.Connect(ctx, deps.Database)
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	tx, err := conn.Begin(ctx) // closing the connection rolls it back
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	restored, err := recoverTx(ctx, tx, &cfg, &deps)
	if store.Code(err) == "42501" {
		err = fmt.Errorf("%w: %w", ErrRole, err)
	}
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	return restored, nil
}

func recoverTx(ctx context.Context, tx pgx.Tx, cfg *Config, deps *Deps) (wire.LayerID, error) {
	have, found, err := lockTx(ctx, tx)
	switch store.Code(err) {
	case "42P01", "3F000", "42703": // no such table, schema, column
		err = store.ErrSchemaTooOld
	}
	if err != nil {
		return 0, err
	}
	if needed, _ := checkpoint.Recovery(have.Restored, cfg.Layer); !needed {
		deps.Log.Info("checkpoint already restored", "layer", have.Restored)
		return have.Restored, nil
	}
	deps.Log.Info("downloading checkpoint", "uri", cfg.URI)
	raw, err := fetch(ctx, cfg.URI, maxSize)
	if errors.Is(err, errNone) {
		if !found && deps.Network.Genesis.Time.Before(deps.Now()) {
			return 0, fmt.Errorf("%w: %w", err, ErrNoHistory)
		}
		deps.Log.Warn("checkpoint not available; continuing with the existing history", "uri", cfg.URI, "err", err)
		return have.Restored, nil
	}
	if err != nil {
		return 0, err
	}
	snapshot, err := checkpoint.Read(raw, cfg.Layer)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", cfg.URI, err)
	}
	return cfg.Layer, restoreTx(ctx, tx, cfg, deps, snapshot)
}

// lockTx waits for other recovering processes, and returns the genesis that they left.
func lockTx(ctx context.Context, tx pgx.Tx) (have state.Genesis, found bool, err error) {
	// The transaction is idle during the download.
	if _, err := tx.Exec(ctx, "SET LOCAL idle_in_transaction_session_timeout = 0"); err != nil {
		return have, false, err
	}
	if err := store.LockSchemasTx(ctx, tx); err != nil {
		return have, false, err
	}
	return state.ReadGenesis(ctx, tx)
}

// restoreTx replaces the history, and commits.
func restoreTx(ctx context.Context, tx pgx.Tx, cfg *Config, deps *Deps, s *checkpoint.Snapshot) error {
	if err := waitForServices(ctx, tx, cmp.Or(deps.SessionTimeout, sessionTimeout)); err != nil {
		return err
	}
	n := deps.Network
	n.Restored = cfg.Layer
	backup := fmt.Sprintf("backup_%d_", deps.Now().Unix())
	if err := store.RequireDurable(ctx, tx); err != nil {
		return err
	}
	preserved, err := activation.RestoreTx(ctx, tx, &n, backup+"activation", s, cfg.PreserveOwn)
	if err != nil {
		return err
	}
	if err := consensus.RestoreTx(ctx, tx, &n, backup+"consensus"); err != nil {
		return err
	}
	if err := stateservice.RestoreTx(ctx, tx, &n, backup+"state", s.Accounts); err != nil {
		return err
	}
	for _, f := range preserved.Failed {
		deps.Log.Warn("preserving ATXs of a local identity failed", "smesher", f.Smesher, "err", f.Err)
	}
	if err := tx.Commit(ctx); err != nil {
		return err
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
func waitForServices(ctx context.Context, tx pgx.Tx, timeout time.Duration) error {
	ending, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	tick := time.NewTicker(sessionPoll)
	defer tick.Stop()
	for {
		// Otherwise a transaction always sees the sessions of its first query.
		if _, err := tx.Exec(ctx, "SELECT pg_stat_clear_snapshot()"); err != nil {
			return err
		}
		var n int
		err := tx.QueryRow(ctx, `SELECT count(*) FROM pg_stat_activity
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
