package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/recovery"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/pkg/checkpoint"
)

// prepareDatabase opens the database, and migrates it or checks that it is migrated.
func (n *Node) prepareDatabase(ctx context.Context) (err error) {
	starting, done := context.WithTimeout(ctx, startLimit)
	defer done()
	if err := n.openDatabase(starting); err != nil {
		return err
	}
	// A process with some services cannot know whether the operator has stopped all others for an upgrade.
	if ownsDatabase := n.database != nil || len(n.cfg.Targets) == 0; ownsDatabase && n.cfg.AdminURL != "" {
		if err := store.Migrate(starting, n.cfg.AdminURL, Schemas()...); err != nil {
			return n.cfg.flagError("--database-admin", n.cfg.DatabaseURL, err)
		}
	}
	if n.reader, err = store.Open(starting, store.Config{URL: n.url, ReadOnly: true}); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	// Services read each other's tables, so each process checks all schemas.
	if err := store.CheckAll(starting, n.reader, Schemas()...); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	if err := bulk.CheckComplete(starting, n.reader); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	// Restoring a checkpoint may take longer than startLimit.
	if err := n.cfg.recover(ctx, n.reader, n.log); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	if n.isWholeNetwork() {
		return n.skipPause(ctx)
	}
	return nil
}

// refuseNewerSchema checks a new connection of a service, and ends the node if the database was migrated while this
// process had no connection. The service's own statements report all other errors.
func (n *Node) refuseNewerSchema(ctx context.Context, conn store.Querier) error {
	if n.database != nil {
		return nil // no other process can open a private Postgres
	}
	err := store.CheckAll(ctx, conn, Schemas()...)
	if !errors.Is(err, store.ErrSchemaTooNew) {
		return nil
	}
	n.fail(err)
	return err
}

// openDatabase starts a private Postgres, or waits for an external one that is starting.
func (n *Node) openDatabase(ctx context.Context) (err error) {
	if n.cfg.DatabaseURL != "" {
		return n.awaitDatabase(ctx)
	}
	dir, err := filepath.Abs(n.cfg.DataDir)
	if err != nil {
		return err
	}
	n.cfg.DataDir = dir
	if err := os.MkdirAll(dir, 0o711); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	if n.database, err = postgres.StartSupervised(ctx, postgres.Config{
		Dir: filepath.Join(dir, postgres.Dir), Log: n.log,
	}); err != nil {
		if Full(err) {
			err = fmt.Errorf("not enough disk space for a database in %s; at least 1.2 GiB must be free: %w", dir, err)
		}
		return err
	}
	// Services use the URL without its user, because each logs in with its own role.
	n.cfg.AdminURL = n.database.URL()
	if n.url, err = store.WithoutUser(n.cfg.AdminURL); err != nil {
		return err
	}
	return claimDir(dir, n.cfg.Network.Genesis) // only now, with the directory's lock
}

// recover restores a checkpoint if one is configured and needed. The restored layer comes
// from the database, not from the configuration.
func (c *Config) recover(ctx context.Context, db store.Querier, log *slog.Logger) error {
	restored, err := CheckNetwork(ctx, db, c.Network.Genesis)
	if err != nil {
		return err
	}
	if slices.Equal(c.Targets, []string{contract.PoetService}) {
		return nil // it reads no history, and must not depend on the server of the checkpoint
	}
	if err := c.checkRules(ctx, db); err != nil {
		return err
	}
	if needed, _ := checkpoint.Recovery(restored, c.Recovery.Layer); c.Recovery.URI != "" && needed {
		if c.AdminURL == "" {
			return fmt.Errorf("%w: --database-admin is missing", recovery.ErrRole)
		}
		done, err := recovery.Recover(ctx, c.Recovery, recovery.Deps{
			Database: c.AdminURL, Network: c.Network, Now: c.Now, Log: log,
		})
		if err != nil {
			return err
		}
		restored = done
	}
	c.Network.Restored = restored
	return nil
}

// Recover restores the checkpoint that settings name in a migrated database, if that is needed. It is for nodes whose
// services must not have ownerURL, the credentials of the database's owner.
func Recover(ctx context.Context, settings *config.Config, ownerURL string, log *slog.Logger) error {
	cfg, err := configOf(settings)
	if err != nil {
		return err
	}
	cfg.Targets = nil
	cfg.AdminURL = ownerURL
	cfg.Now = time.Now
	conn, err := store.Connect(ctx, ownerURL)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	return cfg.recover(ctx, conn, log)
}

func (n *Node) stopDatabase(ctx context.Context) {
	if timeout := n.cfg.DatabaseStopTimeout; timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	n.database.Stop(ctx)
}
