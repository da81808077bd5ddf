package recovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/loopback"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config selects a checkpoint (spec 07 §11.4).
type Config struct {
	// URI is the URL of the file, which may pin its checksum (download.Pinned); empty is no recovery.
	URI string
	// File is a local copy of the file, which is read instead; optional.
	File string
	// Layer is the first layer of the new history.
	Layer wire.LayerID
	// PreserveOwn preserves the ATXs that the next ATXs of local identities depend on.
	PreserveOwn bool
}

// Deps are the dependencies of Recover; all but SessionTimeout are required.
type Deps struct {
	// Database is the URL of a migrated database of this network, with the credentials of its owner.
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
	// ErrRole: the role is not allowed to change schemas.
	ErrRole = errors.New(
		"this role is not allowed to change schemas; use the same credentials as for smeshery node migrate for the " +
			"first start")
)

// sessionTimeout is the default of Deps.SessionTimeout.
const sessionTimeout = 10 * time.Second

// Recover replaces the history with a checkpoint, unless the database already has this one or
// a later one. It returns the restored layer; 0 if none was ever restored.
func Recover(ctx context.Context, cfg Config, deps Deps) (wire.LayerID, error) {
	if cfg.Layer == 0 {
		return 0, ErrNoLayer
	}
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
	switch store.Code(err) {
	case "42501": // insufficient privilege
		err = fmt.Errorf("%w: %w", ErrRole, err)
	case "23505": // an account or a married identity has the key of another
		err = fmt.Errorf("%w: %w", checkpoint.ErrStore, err)
	}
	if err != nil {
		return 0, fmt.Errorf("recovery: %w", err)
	}
	return restored, nil
}

// recoverTx restores the checkpoint from its local copy or its URL, if that is needed. It returns the restored layer.
func recoverTx(ctx context.Context, tx pgx.Tx, cfg *Config, deps *Deps) (wire.LayerID, error) {
	stored, hasHistory, err := lockTx(ctx, tx)
	switch store.Code(err) {
	case "42P01", "3F000", "42703": // no such table, schema, column
		err = store.ErrSchemaTooOld
	}
	if err != nil {
		return 0, err
	}
	if needed, _ := checkpoint.Recovery(stored.Restored, cfg.Layer); !needed {
		deps.Log.Info("checkpoint already restored", "layer", stored.Restored)
		return stored.Restored, nil
	}
	if cfg.File != "" {
		file, err := os.Open(cfg.File)
		if err != nil {
			return 0, fmt.Errorf("--checkpoint-file: %w", err)
		}
		defer file.Close()
		return cfg.Layer, restoreTx(ctx, tx, cfg, deps, file)
	}
	deps.Log.Info("downloading checkpoint", "uri", cfg.URI)
	file, err := open(ctx, cfg.URI)
	if errors.Is(err, download.ErrUnavailable) {
		if !hasHistory && deps.Network.Genesis.Time.Before(deps.Now()) {
			return 0, fmt.Errorf("%w: %w", err, ErrNoHistory)
		}
		return 0, fmt.Errorf("--recovery-uri: %w; the node will not continue with its old history: "+
			"start it again when the checkpoint is available, or pass a copy with --checkpoint-file", err)
	}
	if err != nil {
		return 0, fmt.Errorf("--recovery-uri %s: %w", cfg.URI, err)
	}
	defer file.Close()
	return cfg.Layer, restoreTx(ctx, tx, cfg, deps, file)
}

// open accepts plain http only if nobody on the way can change the balances: with a checksum, or on this machine.
func open(ctx context.Context, uri string) (*download.Reader, error) {
	pinned, err := download.Pinned(uri)
	if err != nil {
		return nil, err
	}
	parsed, err := url.Parse(uri)
	isLocal := err == nil && loopback.Is(parsed.Host)
	if len(pinned) > 0 || isLocal {
		return download.Open(ctx, uri, 0, download.Version{})
	}
	file, err := download.OpenHTTPS(ctx, uri, 0, download.Version{})
	if errors.Is(err, download.ErrPlainHTTP) {
		return nil, fmt.Errorf("%w; use https, or end the URL with #sha256= and the file's hash", err)
	}
	return file, err
}

// lockTx waits for other recovering processes, and returns the genesis that they left.
func lockTx(ctx context.Context, tx pgx.Tx) (have state.Genesis, found bool, err error) {
	if err := bulk.Configure(ctx, tx); err != nil {
		return have, false, err
	}
	if err := store.LockMigrationsTx(ctx, tx); err != nil {
		return have, false, err
	}
	return state.ReadGenesis(ctx, tx)
}
