package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/pkg/network"
)

const runText = `Usage: smeshery run --data-dir DIR [flags]
       smeshery run --target SERVICE --nats URL --database URL --config FILE [flags]
       smeshery run --target post-worker --nats URL --config FILE [flags]

Runs a node of a network with peers. Without --nats and --database, one process is the
whole node, with a private Postgres and an embedded NATS server.

With them, it runs some services of a node; prepare the database with smeshery migrate.
Replicas of a service share its work or are standbys. A post-worker uses no database.
Logs go to stderr.
The services are %s.

The defaults below are those of mainnet.
`

func runCommand(e *env) *cobra.Command {
	help := func() string {
		return fmt.Sprintf(runText, strings.Join(node.Services(), ", ")) + settingsHelp(network.MainnetName)
	}
	return e.configured("run", "run a node, or some of its services", help, config.Input{},
		func(ctx context.Context, cfg *config.Config) (int, error) { return runServices(ctx, e, cfg) })
}

// wholeNode reports whether smeshery run owns the data directory, and with it the servers.
func wholeNode(cfg *config.Config) bool {
	return cfg.Smeshery.NATS == "" && cfg.Smeshery.Database == "" && len(cfg.Smeshery.Targets) == 0
}

func runServices(ctx context.Context, e *env, cfg *config.Config) (int, error) {
	if err := refuseGoSpacemesh(cfg, e.args); err != nil {
		return exitError, err
	}
	if wholeNode(cfg) {
		return prepareNode(ctx, e, cfg)
	}
	servers := [][2]string{{"nats", cfg.Smeshery.NATS}}
	if !slices.Equal(cfg.Smeshery.Targets, []string{contract.PostWorkerService}) {
		servers = append(servers, [2]string{"database", cfg.Smeshery.Database})
	}
	for _, s := range servers {
		if s[1] == "" {
			return exitError, usagef("--%s is missing; without both, one process runs the whole node", s[0])
		}
	}
	if err := node.Check(cfg); err != nil {
		return exitError, err
	}
	log := node.NewLog(e.stderr, cfg)
	nc, err := node.Configure(cfg, log)
	if err != nil {
		return exitError, err
	}
	ctx, nc.Stop = context.WithCancel(ctx)
	defer nc.Stop()
	n, err := node.Start(ctx, nc)
	if err != nil {
		return startFailed(ctx, err)
	}
	log.Info("services started", "services", strings.Join(nc.Targets, ","))
	err = runNode(ctx, n, func(ctx context.Context) error { <-ctx.Done(); return nil })
	return exitError * bit(err != nil), err
}
