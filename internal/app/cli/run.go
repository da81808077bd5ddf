package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
)

const runText = `Usage: smeshery run --data-dir DIR [flags]
       smeshery run --target SERVICE --nats URL --database URL --config FILE [flags]
       smeshery run --target post-worker --nats URL --config FILE [flags]
       smeshery run --target poet --poet-listener ADDRESS --config FILE --data-dir DIR [flags]

Runs a node of a network with peers. Without --nats and --database, one process is the
whole node, with a private Postgres and an embedded NATS server.

With them, it runs some services of a node; prepare the database with smeshery migrate.
Replicas of a service share its work or are standbys. A post-worker uses no database.
A PoET needs no other service: without the two servers it starts its own in the data
directory, so that it depends on no node. Logs go to stderr.
The services are %s.

The defaults below are those of mainnet.
`

func runCommand(e *env) *cobra.Command {
	help := func() string {
		return fmt.Sprintf(runText, strings.Join(node.Services(), ", ")) + settingsHelp(network.MainnetName)
	}
	return e.configured("run", "run a node, or some of its services", help, config.Input{},
		func(ctx context.Context, cfg *config.Config) error { return runServices(ctx, e, cfg) })
}

// wholeNode reports whether smeshery run owns the data directory, and with it the servers.
func wholeNode(cfg *config.Config) bool {
	return cfg.Smeshery.NATS == "" && cfg.Smeshery.Database == "" && len(cfg.Smeshery.Targets) == 0
}

// checkServers returns an error unless a process with some services has the servers that those need.
func checkServers(cfg *config.Config) error {
	own := &cfg.Smeshery
	only := func(service string) bool { return slices.Equal(own.Targets, []string{service}) }
	missing := func(flag string) error {
		return usagef("--%s is missing; without both, one process runs the whole node", flag)
	}
	switch separatePoet := only(contract.PoetService) && own.NATS == "" && own.Database == ""; {
	case separatePoet && own.PoET.Listen == "":
		return usagef("--poet-listener is missing: the address at which identities register")
	case separatePoet && cfg.Genesis.Time.IsZero():
		return usagef("--genesis-time is missing: the rounds of a PoET follow from it; use the network's --config")
	case separatePoet:
		return nil
	case own.NATS == "":
		return missing("nats")
	case own.Database == "" && !only(contract.PostWorkerService):
		return missing("database")
	}
	return nil
}

func runServices(ctx context.Context, e *env, cfg *config.Config) error {
	if err := refuseGoSpacemesh(cfg, e.args); err != nil {
		return err
	}
	if wholeNode(cfg) {
		return prepareNode(ctx, e, cfg)
	}
	if err := checkServers(cfg); err != nil {
		return err
	}
	if err := node.Check(cfg); err != nil {
		return err
	}
	log := node.NewLog(e.stderr, cfg)
	nc, err := node.Configure(cfg, log)
	if err != nil {
		return err
	}
	ctx, nc.Stop = context.WithCancel(ctx)
	defer nc.Stop()
	n, err := node.Start(ctx, nc)
	if err != nil {
		return startFailed(ctx, err)
	}
	log.Info("services started", "services", strings.Join(nc.Targets, ","))
	return runNode(ctx, n, func(ctx context.Context) error { <-ctx.Done(); return nil })
}
