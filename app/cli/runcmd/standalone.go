package runcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
)

const standaloneText = `Runs a whole Spacemesh network in this process: a PoET, identities with CPU-initialized
PoST data, consensus, state and the APIs, with embedded NATS and Postgres servers. The first start creates a
data directory with the identities' keys and a wallet for rewards; later starts resume the same network. Press
Ctrl-C to stop it.

The default data directory depends on XDG_DATA_HOME.`

// Standalone returns the command standalone.
func Standalone(ui *terminal.UI) *cobra.Command {
	in := config.Input{Preset: network.StandaloneName, Standalone: true}
	var c *cobra.Command
	c = nodeconfig.Command(ui, "standalone", "run a whole network in one process", standaloneText, in.Preset,
		recordingResolver(in),
		func(ctx context.Context, cfg *config.Config) error {
			return recordingFailure(cfg.Main.DataFolder, func() error {
				return prepareStandalone(ctx, ui, cfg, nodeconfig.Recorded(c.Flags()))
			})
		})
	nodeconfig.Show(c.Flags(), in.Preset, "identities", "coinbase", "layer-duration", "layers-per-epoch")
	return c
}

func prepareStandalone(ctx context.Context, ui *terminal.UI, cfg *config.Config, given []string) error {
	if err := refuseGoSpacemesh(cfg, given); err != nil {
		return err
	}
	if !cfg.Smeshing.Start {
		return command.Usagef("--smeshing-start=false: a network without smeshing identities produces no blocks")
	}
	if len(cfg.Smeshery.Targets) > 0 {
		return command.Usagef("--target is for smeshery run; standalone runs all services")
	}
	return prepareNode(ctx, ui, cfg)
}

// prepareNode prepares the data directory of a node and runs all its services.
func prepareNode(ctx context.Context, ui *terminal.UI, cfg *config.Config) error {
	var warnings []string
	checkMachine := func(cfg *config.Config) (err error) {
		warnings, err = node.CheckMachine(ctx, cfg)
		return err
	}
	dir, err := datadir.Prepare(cfg, time.Now(), rand.Reader, (*config.Config).CheckInherited, node.Check, checkMachine,
		func(cfg *config.Config) error { return checkPorts(ctx, cfg) })
	if err != nil {
		return startFailed(ctx, err)
	}
	defer dir.Close()
	if err := saveDownload(ui, dir.Config); err != nil {
		return err
	}
	ui.Warn(warnings)
	err = runWhole(ctx, ui, dir, warnings)
	for errors.Is(err, node.ErrPaused) {
		fmt.Fprintf(ui.Stderr, "note: %v; starting again\n", err)
		dir.New = false
		err = runWhole(ctx, ui, dir, warnings)
	}
	if err := dir.MarkStopped(time.Now()); err != nil {
		fmt.Fprintf(ui.Stderr, "note: %v\n", err) // the next start treats this one as a crash
	}
	return err
}

// runWhole runs the node of a data directory until it is interrupted. The warnings are for its log.
func runWhole(ctx context.Context, ui *terminal.UI, dir *datadir.Dir, warnings []string) error {
	log, logPath, closeLog, err := openLog(dir.Config)
	if err != nil {
		return err
	}
	defer closeLog()
	logWarnings(log, warnings)
	// A pager or a stalled terminal must delay neither the start nor the stop of the node.
	screen := liveview.ScreenOf(ui)
	stdout := telemetry.NewOutput(ui.Stdout)
	defer stdout.Flush()
	screen.Out = stdout
	nodeCfg, err := node.Configure(dir.Config, log)
	if err != nil {
		return err
	}
	printNetwork(stdout, dir, &nodeCfg, logPath)
	ctx, nodeCfg.Stop = context.WithCancel(ctx)
	defer nodeCfg.Stop()
	nodeCfg.DatabaseStopTimeout = databaseStopTimeout
	nodeCfg.Waiting = waitingPrinter(stdout)
	n, err := node.Start(ctx, nodeCfg)
	if err != nil {
		return startFailed(ctx, err)
	}
	printDestinations(ctx, stdout, n)
	printAddresses(ctx, stdout, n, &nodeCfg)
	view := liveview.New(screen)
	err = runNode(ctx, n, func(ctx context.Context) error {
		defer view.Close()
		return n.WatchStatus(ctx, needsEverySecond(screen, dir.Config), view.Show)
	})
	return command.Finished(&terminal.UI{Stdout: stdout}, err)
}

// demoAttention is how long somebody may watch a standalone network start. Its first reward comes within that time.
const demoAttention = 3 * time.Minute

// needsEverySecond returns a function that reports whether the screen needs a status every second. Only a terminal
// does. A standalone network often stays in a forgotten terminal, where that would be much of its CPU time
// (docs/design/consensus.md).
func needsEverySecond(screen liveview.Screen, cfg *config.Config) func() bool {
	isTerminal := screen.Terminal >= 0 // it is a file descriptor
	started := time.Now()
	return func() bool {
		unattended := cfg.Main.Standalone && time.Since(started) > demoAttention
		return isTerminal && !unattended
	}
}

// waitingPrinter returns a function that prints the services of a slow start, whenever they change.
func waitingPrinter(out io.Writer) func([]string, net.Addr) {
	var last string
	return func(services []string, console net.Addr) {
		line := "starting   " + strings.Join(services, ", ")
		if console != nil {
			line += "; see " + browserURL(console)
		}
		if line != last {
			last = line
			fmt.Fprintln(out, line)
		}
	}
}
