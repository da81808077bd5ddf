package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/node"
)

const runText = `Usage: smeshery run --data-dir DIR [flags]
       smeshery run --target SERVICE --nats URL --database URL --config FILE [flags]

Runs a node of a network with peers. Without --nats and --database, one process is the
whole node, with a private Postgres and an embedded NATS server.

With them, it runs some services of a node; prepare the database with smeshery migrate.
Replicas of a service share its work or are standbys. Logs go to stderr.

  --target SERVICE[,SERVICE]  services: %s (default: all)
  --nats URL                  NATS with JetStream, whose max_payload is at least 33554432
  --nats-credentials DIR      keys of smeshery nats-accounts, or a .creds file
  --nats-tls-ca-cert FILE     authority of the NATS server's certificate; --nats-tls-cert and --nats-tls-key are the client's
  --database URL              Postgres, without a user; put passwords into PGPASSFILE
  --name NAME                 name of this replica, unique for each service; letters, digits and -
  --config FILE, -c FILE      all settings, in the format of go-spacemesh
  --data-dir DIR              keys of identities, and data of PoET and post-workers
  --metrics-listener ADDRESS  metrics and health
  --log-level LEVEL           debug, info, warn or error
  --log-encoder FORMAT        console or json

All flags of smeshery standalone and of go-spacemesh are understood; smeshery config
print lists all settings.
`

func runCommand(e *env) *cobra.Command {
	return e.configured("run", "run a node, or some of its services", fmt.Sprintf(runText, strings.Join(node.Services(), ", ")), "",
		func(ctx context.Context, cfg *config.Config) (int, error) { return runServices(ctx, e, cfg) })
}

func runServices(ctx context.Context, e *env, cfg *config.Config) (int, error) {
	if cfg.Smeshery.NATS == "" && cfg.Smeshery.Database == "" && !cfg.IsSet("smeshery.targets") {
		return prepareNode(ctx, e, cfg)
	}
	for _, s := range [][2]string{{"nats", cfg.Smeshery.NATS}, {"database", cfg.Smeshery.Database}} {
		if s[1] == "" {
			return exitError, usagef("--%s is missing; without both, one process runs the whole node", s[0])
		}
	}
	if err := checkStart(cfg); err != nil {
		return exitError, err
	}
	log := newLog(e.stderr, cfg)
	nc, err := nodeConfig(cfg, log)
	if err != nil {
		return exitError, err
	}
	ctx, nc.Live.Stop = context.WithCancel(ctx)
	defer nc.Live.Stop()
	n, err := node.Start(ctx, nc)
	if err != nil {
		return exitError, err
	}
	log.Info("services started", "services", strings.Join(nc.Targets, ","))
	err = runNode(ctx, n, func(ctx context.Context) error { <-ctx.Done(); return nil })
	return exitError * bit(err != nil), err
}
