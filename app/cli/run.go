package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
)

const runText = `Runs a node of a network with peers. A new data directory needs a network: name it with
--config or --preset. One process is the whole node, with a private Postgres and an embedded NATS server.

With --nats and --database it runs some services of a node, and logs to stderr; prepare the database with
smeshery migrate. A post-worker needs no database, and a PoET needs neither server. The services are %s.`

func runCommand(e *env) *cobra.Command {
	text := fmt.Sprintf(runText, strings.Join(node.Services(), ", "))
	c := e.configured("run", "run a node, or some of its services", text, network.MainnetName,
		resolveFrom(config.Input{}),
		func(ctx context.Context, cfg *config.Config) error { return runServices(ctx, e, cfg) })
	showSettings(c.Flags(), network.MainnetName, "smeshing-start", "coinbase", "identities", "disk",
		"smeshing-opts-numunits", "bootnodes", "target", "nats", "database")
	return c
}

// saveDownload lets a node whose --config is a URL start again without that server.
func saveDownload(e *env, cfg *config.Config) error {
	path, err := cfg.SaveDownload()
	if err == nil && path != "" {
		fmt.Fprintf(e.stderr, "note: each start reads --config from %s; delete that file to download it again\n", path)
	}
	return err
}

func noteBootstrap(e *env, cfg *config.Config) {
	if cfg.UsesPublicBootstrap() && cfg.Runs(contract.ConsensusService) {
		fmt.Fprintf(e.stderr, "note: this node accepts unsigned beacons from whoever now owns %s; "+
			"give your network's --config, or set --bootstrap-url, which may be empty\n", cfg.Bootstrap.URL)
	}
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
		if dir := cfg.Main.DataFolder; !cfg.NamesNetwork() && !datadir.Exists(dir) {
			return usagef("%s has no network yet; name one with --config FILE, --config URL or --preset NAME", dir)
		}
		return prepareNode(ctx, e, cfg)
	}
	if err := checkServers(cfg); err != nil {
		return err
	}
	if err := node.Check(cfg); err != nil {
		return err
	}
	warnings, err := node.CheckMachine(ctx, cfg)
	if err != nil {
		return err
	}
	if err := saveDownload(e, cfg); err != nil {
		return err
	}
	noteBootstrap(e, cfg)
	log := node.NewLog(e.stderr, cfg)
	logWarnings(log, warnings)
	nc, err := node.Configure(cfg, log)
	if err != nil {
		return err
	}
	ctx, nc.Stop = context.WithCancel(ctx)
	defer nc.Stop()
	nc.DatabaseStopTimeout = databaseStopTimeout
	n, err := node.Start(ctx, nc)
	if err != nil {
		return startFailed(ctx, err)
	}
	log.Info("services started", "services", strings.Join(nc.Targets, ","))
	return runNode(ctx, n, func(ctx context.Context) error { <-ctx.Done(); return nil })
}
