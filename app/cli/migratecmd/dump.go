package migratecmd

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

// restoreDump creates the private Postgres from the file of --restore-dump. It never replaces a database.
func (f *flags) restoreDump(ctx context.Context, out io.Writer) error {
	if f.database != "" {
		return command.Usagef("--restore-dump is only for --data-dir; restore an external Postgres with pg_restore")
	}
	dir := filepath.Join(*f.dir, postgres.Dir)
	if postgres.HasDatabase(dir) {
		return fmt.Errorf("--restore-dump: %s already has a database; stop the node and move that directory away", dir)
	}
	programs, err := postgres.FindBinDirForDump(ctx, f.dump)
	if err != nil {
		return fmt.Errorf("--restore-dump %s: expected a pg_dump --format=custom file from an installed Postgres "+
			"version: %w", f.dump, err)
	}
	url, stop, err := database.StartPrivate(ctx, *f.dir, programs)
	if err != nil {
		return err
	}
	defer stop()
	// The dump may be of an earlier release, so the migration comes afterwards.
	if err := store.CreateRoles(ctx, url, node.Schemas()...); err != nil {
		return err
	}
	if err := postgres.RestoreDump(ctx, dir, url, f.dump); err != nil {
		return fmt.Errorf("--restore-dump %s: %w; the new database in %s is empty, so delete it before you try again",
			f.dump, err, dir)
	}
	fmt.Fprintf(out, "restored %s\n", f.dump)
	return nil
}
