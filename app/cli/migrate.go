package cli

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/services/activation"
)

func migrateCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "migrate --database URL [--passfile FILE] | --data-dir DIR", Short: "migrate the schemas of a database",
		Long: "Migrates the schemas of all services to this release. No other command does, except the\n" +
			"start of a whole node. With --data-dir the node must be stopped. The role of the URL must be\n" +
			"allowed to create schemas and roles. Put passwords into PGPASSFILE.\n\n" +
			"Each service has its own role. --passfile sets the passwords of these roles to those in\n" +
			"FILE, and adds missing ones to FILE. Start services with a URL without a user, such as\n" +
			"postgres://db/smeshery?passfile=FILE.\n\n" +
			"With --config it also restores the checkpoint that the section recovery of that file names,\n" +
			"unless the database has it already. All services must be stopped for that.\n\n" +
			"--upgrade-postgres first converts a private Postgres to a newer major version. It needs the\n" +
			"programs of both versions, and room for a copy. The old database remains in postgres/data.old.",
	}
	fs := c.Flags()
	database := fs.String("database", "", "`URL` of the Postgres database")
	dir := dataDirFlag(fs)
	passfile := fs.String("passfile", "", "`FILE` in the format of PGPASSFILE, with the services' passwords")
	upgrade := fs.Bool("upgrade-postgres", false, "convert the Postgres of --data-dir to a newer major version")
	return withRun(c, func(ctx context.Context) error {
		if *database == "" {
			if err := findDataDir(fs); err != nil {
				return err
			}
			if !fs.Changed("data-dir") && (!datadir.Exists(*dir) || fs.Changed("database")) {
				return usagef("--database is missing, or --data-dir for a private Postgres")
			}
		}
		if *upgrade {
			if err := upgradePostgres(ctx, e, *database, *dir); err != nil {
				return err
			}
		}
		url, stop, err := reachDatabase(ctx, *database, *dir)
		if err != nil {
			return err
		}
		defer stop()
		if err := store.Migrate(ctx, url, node.Schemas()...); err != nil {
			return err
		}
		for _, s := range node.Schemas() {
			fmt.Fprintf(e.stdout, "schema %s is up to date\n", s.Name)
		}
		// It comes before the passwords, so that the services of a new node cannot log in earlier.
		if err := restoreCheckpoint(ctx, e, fs.Lookup("config").Value.String(), *dir, url); err != nil {
			return err
		}
		if *passfile == "" {
			return nil
		}
		if err := store.SetPasswords(ctx, url, *passfile, node.Schemas()...); err != nil {
			return err
		}
		fmt.Fprintf(e.stdout, "services log in with the passwords in %s\n", *passfile)
		return nil
	})
}

func upgradePostgres(ctx context.Context, e *env, url, dir string) error {
	if url != "" {
		return usagef("--upgrade-postgres is only for --data-dir; upgrade an external Postgres with its own tools")
	}
	if err := datadir.Check(dir); err != nil {
		return err
	}
	major, old, err := postgres.Upgrade(ctx, filepath.Join(dir, postgres.Dir), activation.ForgetPlace)
	if err != nil {
		return fmt.Errorf("--upgrade-postgres: %w", err)
	}
	fmt.Fprintf(e.stdout, "database converted to PostgreSQL %d; delete %s when the node has synced again\n", major, old)
	return nil
}

// restoreCheckpoint restores the checkpoint of a configuration file. Without a file it does nothing.
func restoreCheckpoint(ctx context.Context, e *env, file, dir, ownerURL string) error {
	if file == "" {
		return nil
	}
	in := config.Input{Path: file}
	if dir != "" { // it may have the copy of a URL
		in.Args = []string{"--data-dir", dir}
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return fmt.Errorf("--config: %w", err)
	}
	return node.Recover(ctx, cfg, ownerURL, node.NewLog(e.stderr, cfg))
}
