package runcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
)

const runText = `Runs a node on a network with peers. A new data directory needs --network or --preset. By
default, one process runs the whole node, with embedded Postgres and NATS servers.

With --nats and --database, it runs selected services and logs to stderr; prepare the database with smeshery
node migrate. A PoET needs neither server, and post-worker only runs alongside activation. The services are %s.`

// New returns the command run.
func New(ui *terminal.UI) *cobra.Command {
	text := fmt.Sprintf(runText, strings.Join(node.Services(), ", "))
	var c *cobra.Command
	c = nodeconfig.Command(ui, "run", "run a node, or one of its workers or servers", text, network.MainnetName,
		recordingResolver(config.Input{}),
		func(ctx context.Context, cfg *config.Config) error {
			return recordingFailure(cfg.Main.DataFolder, func() error {
				return runServices(ctx, ui, cfg, nodeconfig.Recorded(c.Flags()), nil)
			})
		})
	nodeconfig.Show(c.Flags(), network.MainnetName, "smeshing-start", "coinbase", "identities", "disk",
		"smeshing-opts-numunits", "bootnodes", "target", "nats", "database")
	return c
}

// saveDownload lets a node whose --network is a URL start again without that server.
func saveDownload(ui *terminal.UI, cfg *config.Config) error {
	path, err := cfg.SaveDownload()
	if err == nil && path != "" {
		fmt.Fprintf(ui.Stderr,
			"note: the network config is read from %s at each start; delete that file to download it again\n",
			path)
	}
	return err
}

// checkServers returns an error unless a process with some services has the servers that those need.
func checkServers(cfg *config.Config) error {
	own := &cfg.Smeshery
	only := func(service string) bool { return slices.Equal(own.Targets, []string{service}) }
	missing := func(flag string) error {
		return command.Usagef("--%s is missing; omit both to run the whole node in one process", flag)
	}
	switch separatePoet := only(contract.PoetService) && own.NATS == "" && own.Database == ""; {
	case separatePoet && own.PoET.Listen == "":
		return command.Usagef("--poet-listener is missing: specify the address at which identities register")
	case separatePoet && cfg.Genesis.Time.IsZero():
		return command.Usagef(
			"--genesis-time is missing: PoET rounds are timed from it; specify the network with --network")
	case separatePoet:
		return nil
	case cfg.Runs(contract.PostWorkerService) && !cfg.Runs(contract.ActivationService):
		return command.Usagef("--target: post-worker only runs alongside activation; add a separate worker process " +
			`with "smeshery worker invite NAME"`)
	case own.NATS == "":
		return missing("nats")
	case own.Database == "":
		return missing("database")
	}
	return nil
}

// runServices runs a whole node, or the services of --target, until it is stopped. given has the flags of the command,
// for the advice about a directory of go-spacemesh. member is nil unless the process is a worker that has joined.
func runServices(
	ctx context.Context, ui *terminal.UI, cfg *config.Config, given []string, member *membership,
) error {
	if err := refuseGoSpacemesh(cfg, given); err != nil {
		return err
	}
	if nodeconfig.IsWholeNode(cfg) {
		if dir := cfg.Main.DataFolder; !cfg.NamesNetwork() && !datadir.Exists(dir) {
			return command.Usagef("%s has no network yet; specify one with --network FILE|URL or --preset NAME", dir)
		}
		return prepareNode(ctx, ui, cfg)
	}
	if member == nil {
		if err := checkServers(cfg); err != nil {
			return err
		}
	}
	if err := node.Check(cfg); err != nil {
		return err
	}
	warnings, err := node.CheckMachine(ctx, cfg)
	if err != nil {
		return startFailed(ctx, err)
	}
	if err := saveDownload(ui, cfg); err != nil {
		return err
	}
	log := node.NewLog(ui.Log(), cfg)
	logWarnings(log, warnings)
	group, background, ctx := actor.NewBackground(ctx)
	defer group.Stop()
	nodeCfg, err := node.Configure(cfg, log)
	if err != nil {
		return err
	}
	if member != nil {
		nodeCfg.Joined = &member.node
		group.Spawn(func() { member.Run(background, log) })
	}
	ctx, nodeCfg.Stop = context.WithCancel(ctx)
	defer nodeCfg.Stop()
	nodeCfg.DatabaseStopTimeout = databaseStopTimeout
	n, err := node.Start(ctx, nodeCfg)
	if err != nil {
		return startFailed(ctx, err)
	}
	log.Info("services started", "services", strings.Join(nodeCfg.Targets, ","))
	return runNode(ctx, n, func(ctx context.Context) error { <-ctx.Done(); return nil })
}
