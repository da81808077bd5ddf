package database

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

// Reach returns url if it is set. Otherwise it starts the private Postgres of a stopped node.
func Reach(ctx context.Context, url, dir string) (_ string, stop func(), err error) {
	if url != "" {
		return url, func() {}, nil
	}
	const programsThatFit = ""
	return StartPrivate(ctx, dir, programsThatFit)
}

// StartPrivate starts the private Postgres of a data directory, and returns its URL. binDir is as in postgres.Config.
func StartPrivate(ctx context.Context, dir, binDir string) (_ string, stop func(), err error) {
	if err := datadir.Check(dir); err != nil {
		return "", nil, err
	}
	server, err := postgres.Start(ctx, postgres.Config{Dir: filepath.Join(dir, postgres.Dir), BinDir: binDir})
	switch {
	case errors.Is(err, postgres.ErrInUse):
		return "", nil, fmt.Errorf("%w; stop the node first", err)
	case err != nil:
		return "", nil, err
	}
	return server.URL(server.Database()), func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		server.Stop(stopping)
	}, nil
}

// ReachNew is Reach for a data directory that may not exist yet.
func ReachNew(ctx context.Context, url, dir string) (_ string, stop func(), err error) {
	if url == "" {
		if err := datadir.Check(dir); err != nil {
			return "", nil, err
		}
		// Postgres may run as another user in a subdirectory.
		if err := os.MkdirAll(dir, 0o711); err != nil {
			return "", nil, fmt.Errorf("--data-dir: %w", err)
		}
	}
	return Reach(ctx, url, dir)
}

// ReachExisting is Reach, but creates no database.
func ReachExisting(ctx context.Context, url, dir string) (_ string, stop func(), err error) {
	if !Exists(url, dir) {
		return "", nil, command.Usagef("%s has no database; specify the node with --data-dir or --database, "+
			"restore its database, or create an empty one with smeshery node migrate", dir)
	}
	return Reach(ctx, url, dir)
}

// Exists reports whether Reach would create none.
func Exists(url, dir string) bool {
	_, err := os.Stat(filepath.Join(dir, postgres.Dir))
	return url != "" || !errors.Is(err, fs.ErrNotExist)
}
