package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func migrateCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "migrate --database URL [--passfile FILE] | --data-dir DIR", Short: "migrate the schemas of a database",
		Long: "Migrates the schemas of all services to this release. No other command does, except the\n" +
			"start of a whole node. With --data-dir the node must be stopped. The role of the URL must be\n" +
			"allowed to create schemas and roles. Put passwords into PGPASSFILE.\n\n" +
			"Each service has its own role. --passfile sets the passwords of these roles to those in\n" +
			"FILE, and adds missing ones to FILE. Start services with a URL without a user, such as\n" +
			"postgres://db/smeshery?passfile=FILE.",
	}
	fs := c.Flags()
	database := fs.String("database", "", "`URL` of the Postgres database")
	dir := fs.String("data-dir", "", "`directory` of a stopped node with a private Postgres, instead of --database")
	passfile := fs.String("passfile", "", "`FILE` in the format of PGPASSFILE, with the services' passwords")
	return e.withRun(c, func(ctx context.Context, args []string) (int, error) {
		if err := noArguments(args); err != nil {
			return exitError, err
		}
		if *database == "" && *dir == "" {
			return exitError, usagef("--database is missing, or --data-dir for a private Postgres")
		}
		url, stop, err := reachDatabase(ctx, *database, *dir)
		if err != nil {
			return exitError, err
		}
		defer stop()
		if err := store.Migrate(ctx, url, node.Schemas()...); err != nil {
			return exitError, err
		}
		for _, s := range node.Schemas() {
			fmt.Fprintf(e.stdout, "schema %s is up to date\n", s.Name)
		}
		if *passfile == "" {
			return exitOK, nil
		}
		if err := store.SetPasswords(ctx, url, *passfile, node.Schemas()...); err != nil {
			return exitError, err
		}
		fmt.Fprintf(e.stdout, "services log in with the passwords in %s\n", *passfile)
		return exitOK, nil
	})
}
