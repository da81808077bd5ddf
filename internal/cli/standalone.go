package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/cli/liveview"
	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/bus"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

const standaloneText = `Usage: smeshery standalone [flags]

Runs a whole Spacemesh network in this process: PoET, identities whose PoST data is
initialized on the CPU, consensus, state and APIs, with an embedded NATS server and a
private Postgres. The first start creates a data directory with the identities' keys and a
wallet for rewards; later starts resume the same network. Ctrl-C stops it.

The network:
  --data-dir DIR            data directory (default ~/smeshery/standalone)
  --identities N            number of identities; more can be added later (default 1)
  --coinbase ADDRESS        account for rewards (default: that of a new wallet in the data directory)
  --genesis-time TIME       start of layer 0, such as 2030-01-02T03:04:05Z (default: in 10 seconds)
  --genesis-extra-data TEXT part of the genesis id, with the genesis time (default standalone)
  --layer-duration TIME     length of a layer; hare's rounds must fit into it (default 6s)
  --layers-per-epoch N      length of an epoch in layers (default 10)
  --phase-shift TIME        start of PoET rounds within an epoch (default 30s)
  --cycle-gap TIME          pause between two PoET rounds, for proving; less than an epoch (default 30s)
  --preset NAME             default settings: standalone, fastnet or testnet (default standalone)
  --config FILE, -c FILE    settings in go-spacemesh's format; Smeshery's are in the section "smeshery"

Addresses:
  --console-listener ADDRESS       web console (default 127.0.0.1:10088, or a free port if that is taken)
  --console-auth MODE              local (default): users of this machine can read, actions need the token of
                                   the private API; session or proxy: for other addresses than loopback
  --grpc-public-listener ADDRESS   public API (default 0.0.0.0:10092)
  --grpc-private-listener ADDRESS  private API (default 127.0.0.1:10093)
  --private-api-auth MODE          credentials of the private API: token (default), the line in
                                   private-api.token in the data directory; mtls, a certificate; or none,
                                   as with go-spacemesh: every local user can then change the coinbase
  --grpc-json-listener ADDRESS     public API as JSON over HTTP (default: off)
  --poet-listener ADDRESS          PoET (default 127.0.0.1:10010; none with --poet-servers)
  --metrics-listener ADDRESS       metrics and health (default 127.0.0.1:10090)

Logs:
  --log-file FILE           default: smeshery.log in the data directory
  --log-level LEVEL         debug, info, warn or error (default info)
  --log-encoder FORMAT      console or json (default console)

Space:
  --post-dir DIR            where proofs of space lie (default: post in the data directory)
  --post-data-roots DIR,…   more directories below which proofs of space may lie
  --smeshing-opts-numunits N  size of an identity's data in units (default 1)
  --post-init-keys NAME,…   key files, such as local.key or rack7-*.key, whose data this node makes;
                            other identities wait for their post-services (default *)

External servers:
  --database URL            Postgres to use instead of a private one; see smeshery migrate
  --nats URL                NATS server to use instead of the embedded one
  --poet-servers JSON       PoETs to use instead of a local one: [{"address":"https://poet.example"}]
  --recovery-uri URL        checkpoint to restore, together with --recovery-layer N, the layer to continue
                            from; a new data directory also needs the network's --genesis-time

All other flags of go-spacemesh are accepted, too, and an environment variable for each
setting, such as SMESHERY_MAIN_LAYER_DURATION=6s. smeshery config print lists all settings
with their values, and smeshery config check validates them.
`

// standaloneNetwork sets the defaults of a network that consists of this node.
func standaloneNetwork(cfg *config.Config) error {
	if cfg.IsSet("smeshing.smeshing-start") && !cfg.Smeshing.Start {
		return usagef("--smeshing-start=false: a network without smeshing identities makes no blocks")
	}
	cfg.Main.Standalone, cfg.Smeshing.Start = true, true
	if !cfg.IsSet("main.data-folder") {
		home, err := os.UserHomeDir()
		if err != nil {
			return usagef("--data-dir is required without a home directory: %w", err)
		}
		cfg.Main.DataFolder = filepath.Join(home, "smeshery", "standalone")
	}
	if !cfg.IsSet("smeshery.post-init-keys") {
		cfg.Smeshery.PostInitKeys = []string{"*"}
	}
	cfg.Preset = cmp.Or(cfg.Preset, "standalone")
	if len(cfg.Main.PoetServers) == 0 && !cfg.IsSet("main.poet-servers") {
		cfg.Main.PoetServers = config.Poets{{Address: "http://127.0.0.1:10010"}}
	}
	return nil
}

func standaloneCommand(e *env) *cobra.Command {
	return e.configured("standalone", "run a whole network in one process", standaloneText, "standalone",
		func(ctx context.Context, cfg *config.Config) (int, error) { return prepareStandalone(ctx, e, cfg) })
}

func prepareStandalone(ctx context.Context, e *env, cfg *config.Config) (int, error) {
	if err := standaloneNetwork(cfg); err != nil {
		return exitError, err
	}
	if cfg.IsSet("smeshery.targets") {
		return exitError, usagef("--target is for smeshery run; standalone runs all services")
	}
	return prepareNode(ctx, e, cfg)
}

// prepareNode prepares the data directory of a node and runs all its services.
func prepareNode(ctx context.Context, e *env, cfg *config.Config) (int, error) {
	dir, err := datadir.Prepare(cfg, time.Now(), rand.Reader, checkStart, func(cfg *config.Config) error {
		return checkPorts(ctx, cfg)
	})
	if err != nil {
		return exitError, err
	}
	defer dir.Close()
	dir.Config.Main.DataFolder = dir.Path
	return runWhole(ctx, e, dir)
}

func bit(b bool) int {
	if b {
		return 1
	}
	return 0
}

// runWhole runs the node of a data directory until it is interrupted.
func runWhole(ctx context.Context, e *env, dir *datadir.Dir) (int, error) {
	log, logPath, file, err := openLog(dir.Config)
	if err != nil {
		return exitError, err
	}
	defer file.Close()
	nc, err := nodeConfig(dir.Config, log)
	if err != nil {
		return exitError, err
	}
	printNetwork(e, dir, &nc, logPath)
	ctx, nc.Live.Stop = context.WithCancel(ctx)
	defer nc.Live.Stop()
	n, err := node.Start(ctx, nc)
	if err != nil {
		return exitError, err
	}
	printAddresses(ctx, e, n, &nc)
	w := liveview.NewWatcher(liveview.Config{
		DB: n.DB(), Bus: n.Bus(), Network: &nc.Network, Coinbase: dir.Coinbase,
		CoinbaseText: dir.Config.Smeshing.Coinbase, Now: time.Now,
		Stalled: n.Stalled,
	})
	err = runNode(ctx, n, func(ctx context.Context) error { return liveview.Show(ctx, w, e.screen()) })
	if err == nil {
		fmt.Fprintln(e.stdout, "stopped; run the same command again to resume")
	}
	return exitError * bit(err != nil), err
}

// printNetwork describes the network and its files.
func printNetwork(e *env, dir *datadir.Dir, nc *node.Config, log string) {
	p := &nc.Network
	id := p.Genesis.ID()
	status := "resumed"
	if dir.New && p.Genesis.Time.After(nc.Now()) {
		status = "new network"
	}
	fmt.Fprintf(e.stdout, "network    %s %x, layers of %v, %d per epoch; %s, genesis %s\n",
		p.Name, id[:], p.LayerDuration, p.LayersPerEpoch, status, p.Genesis.Time.Local().Format(time.DateTime))
	fmt.Fprintf(e.stdout, "directory  %s\n", dir.Path)
	fmt.Fprintf(e.stdout, "identities %d\n", len(dir.Identities))
	if dir.Wallet != "" {
		fmt.Fprintf(e.stdout, "wallet     %s (no password)\n", dir.Wallet)
	}
	fmt.Fprintf(e.stdout, "logs       %s\n", log)
}

// printAddresses lists the addresses of the node's listeners.
func printAddresses(ctx context.Context, e *env, n *node.Node, nc *node.Config) {
	if a := n.APIAddr(apigateway.Console); a != nil {
		fmt.Fprintf(e.stdout, "console    http://%s\n", a)
	}
	var apis []string
	for _, name := range []string{"public", "private", "tls", "json"} {
		if a := n.APIAddr(name); a != nil {
			apis = append(apis, name+" "+a.String())
		}
	}
	if len(apis) > 0 {
		fmt.Fprintf(e.stdout, "API        %s\n", strings.Join(apis, ", "))
	}
	showToken(e, nc)
	fmt.Fprintf(e.stdout, "PoET       %s\n", strings.Join(nc.Live.PoETs, ", "))
	if host, err := bus.Request(ctx, n.Bus(), contract.Host(), contract.None{}); err == nil && host.ID != "" {
		for _, a := range host.Known {
			fmt.Fprintf(e.stdout, "peers      %s/p2p/%s\n", a, host.ID)
		}
	}
	if a := n.AdminAddr(); a != nil {
		fmt.Fprintf(e.stdout, "metrics    http://%s/metrics\n", a)
	}
	fmt.Fprintln(e.stdout)
}

// showToken prints the path of the private API's token, if it has one.
func showToken(e *env, nc *node.Config) {
	if nc.Live.API.TokenFile != "" {
		fmt.Fprintf(e.stdout, "token      %s, for the private API\n", nc.Live.API.TokenFile)
	}
}

// screen returns the output of the live view.
func (e *env) screen() liveview.Screen {
	s := liveview.Screen{Out: e.stdout, Terminal: -1}
	if f, ok := e.stdout.(*os.File); ok && isTerminal(f) {
		s.Terminal = int(f.Fd())
	}
	return s
}
