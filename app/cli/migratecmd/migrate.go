package migratecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/services/activation"
)

// New returns the command node migrate.
func New(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "migrate --database URL [--passfile FILE] | --data-dir DIR", Short: "migrate the database schemas",
		Long: "Migrates all services' schemas to this release. The only other thing that does so is starting a " +
			"single-process node. With --data-dir, the node must be stopped. The role in the URL must be allowed to " +
			"create schemas and roles. Put passwords in PGPASSFILE.\n\nIf a migration is pending, " +
			"the command waits until all services have stopped. Earlier releases cannot open the database " +
			"afterwards.\n\nEach service has its own role. --passfile sets these roles' passwords from FILE, " +
			"and adds any missing passwords to FILE. Start the services with a URL that has no user, " +
			"such as postgres://db/smeshery?passfile=FILE.\n\nWith --network or --config, " +
			"the command also restores the checkpoint given in the recovery section, unless the database already has " +
			"it. All services must be stopped for that.\n\n--upgrade-postgres first upgrades an embedded Postgres to " +
			"a newer major version. It needs the binaries of both versions and free space for a copy. " +
			"The old database is kept in postgres/data.old.\n\n--restore-dump first creates an embedded Postgres " +
			"from a pg_dump --format=custom file. The data directory must not already have a database.",
	}
	set := c.Flags()
	f := &flags{set: set, dir: nodeconfig.DataDirFlag(set)}
	set.StringVar(&f.database, "database", "", "`URL` of the Postgres database")
	set.StringVar(&f.passfile, "passfile", "", "`FILE` with the services' passwords, in PGPASSFILE format")
	set.BoolVar(&f.upgrade, "upgrade-postgres", false, "upgrade the Postgres in --data-dir to a newer major version")
	set.StringVar(&f.dump, "restore-dump", "", "create the Postgres in --data-dir from this pg_dump `FILE`")
	asJSON := command.JSONFlag(set)
	return command.WithRun(c, func(ctx context.Context) error {
		if err := f.migrate(ctx, ui.ForText(*asJSON)); err != nil || !*asJSON {
			return err
		}
		var names []string
		for _, schema := range node.Schemas() {
			names = append(names, schema.Name)
		}
		return ui.PrintJSON(terminal.Object{"schemas": names})
	})
}

// flags has the values of the command's flags.
type flags struct {
	set                *pflag.FlagSet
	dir                *string
	database, passfile string
	dump               string
	upgrade            bool
}

// findPrivate finds the data directory, unless --database names an external Postgres. Only an explicit --data-dir
// may create a new database, or stand in for an empty --database.
func (f *flags) findPrivate() error {
	if f.database != "" {
		return nil
	}
	if err := nodeconfig.FindDataDir(f.set); err != nil {
		return err
	}
	if f.set.Changed("data-dir") {
		return nil
	}
	if !datadir.Exists(*f.dir) || f.set.Changed("database") {
		return command.Usagef("--database is missing; for an embedded Postgres, use --data-dir")
	}
	return nil
}

// migrate migrates the schemas, restores a configured checkpoint, and then sets the services' passwords.
func (f *flags) migrate(ctx context.Context, ui *terminal.UI) error {
	if err := f.findPrivate(); err != nil {
		return err
	}
	if f.dump != "" {
		if err := f.restoreDump(ctx, ui.Stdout); err != nil {
			return err
		}
	}
	if f.upgrade {
		if err := upgradePostgres(ctx, ui, f.database, *f.dir); err != nil {
			return err
		}
	}
	url, stop, err := database.Reach(ctx, f.database, *f.dir)
	if err != nil {
		return err
	}
	defer stop()
	if err := migrateWhenStopped(ctx, ui.Stdout, url, node.Schemas()); err != nil {
		return err
	}
	for _, s := range node.Schemas() {
		fmt.Fprintf(ui.Stdout, "schema %s is up to date\n", s.Name)
	}
	// It comes before the passwords, so that the services of a new node cannot log in earlier.
	if err := restoreCheckpoint(ctx, ui, nodeconfig.Files(f.set), *f.dir, url); err != nil {
		return err
	}
	if f.passfile == "" {
		return nil
	}
	if err := store.SetPasswords(ctx, url, f.passfile, node.Schemas()...); err != nil {
		return err
	}
	fmt.Fprintf(ui.Stdout, "services log in with the passwords in %s\n", f.passfile)
	return nil
}

// migrateWhenStopped migrates the database. If that must wait for services to stop, it prints their names meanwhile.
func migrateWhenStopped(ctx context.Context, out io.Writer, url string, schemas []store.Schema) error {
	printed := ""
	for {
		err := store.Migrate(ctx, url, schemas...)
		if !errors.Is(err, store.ErrServicesRunning) {
			return err
		}
		if err.Error() != printed {
			printed = err.Error()
			fmt.Fprintf(out, "waiting: %s\n", printed)
		}
		if actor.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

func upgradePostgres(ctx context.Context, ui *terminal.UI, url, dir string) error {
	if url != "" {
		return command.Usagef(
			"--upgrade-postgres is only for --data-dir; upgrade an external Postgres with its own tools")
	}
	if err := datadir.Check(dir); err != nil {
		return err
	}
	major, old, err := postgres.Upgrade(ctx, filepath.Join(dir, postgres.Dir), activation.ForgetPlace)
	if err != nil {
		return fmt.Errorf("--upgrade-postgres: %w", err)
	}
	fmt.Fprintf(ui.Stdout, "database converted to PostgreSQL %d; delete %s when the node has synced again\n", major,
		old)
	return nil
}

// restoreCheckpoint restores the checkpoint that the flags of some files lead to. Without a file it does nothing.
func restoreCheckpoint(ctx context.Context, ui *terminal.UI, files []string, dir, ownerURL string) error {
	if len(files) == 0 {
		return nil
	}
	in := config.Input{Args: files}
	if dir != "" { // it may have the copy of a URL
		in.Args = append(in.Args, "--data-dir", dir)
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return command.Usage(err)
	}
	return node.Recover(ctx, cfg, ownerURL, node.NewLog(ui.Stderr, cfg))
}
