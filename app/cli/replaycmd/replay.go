package replaycmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/replay"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/literal"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/wire"
)

const replayText = `Replays another node's history through this node's services and compares the results. The
source is a recording (a directory with a manifest.json) or a go-spacemesh node's state.sql, which is opened
read-only. An uncompressed file from snapshot export is treated like a state.sql.

A state.sql does not identify its network, so the network is read from other files in the node's data directory:
genesis.json and the node's config file (config.json, or another name containing "config"). Flags override both.

To resume an interrupted replay, run it again with the same --data-dir. Without --data-dir, a temporary
directory is used.

The exit code is 0 if there are no differences, 1 if there are, and 2 on error.`

// replayFlags are the values of the flags.
type replayFlags struct {
	dataDir, database string
	fromLayer, stopAt uint64
	asJSON, verbose   bool
	preset, config    string
	genesisTime       time.Time
	genesisExtra      string
	source            string
	networkFile       string
}

func (f *replayFlags) declare(fs *pflag.FlagSet) {
	fs.StringVarP(&f.dataDir, "data-dir", "d", "", "database `DIR`, which allows resuming after an interruption")
	fs.StringVar(&f.database, "database", "", "`URL` of a Postgres to use instead of an embedded one")
	fs.Uint64Var(&f.fromLayer, "from-layer", 0, "start comparing at layer `N`; earlier layers are only processed")
	fs.Uint64Var(&f.stopAt, "stop-at", 0, "stop after layer `N`")
	fs.BoolVar(&f.asJSON, "json", false, "print the report as JSON")
	fs.BoolVar(&f.verbose, "verbose", false, "print the services' logs")
	fs.StringVar(&f.preset,
		"preset", "", "network `NAME` for a state.sql: mainnet, testnet, fastnet or standalone")
	fs.StringVar(&f.networkFile, "network", "", nodeconfig.NetworkText)
	fs.StringVarP(&f.config, "config", "c", "",
		"config `FILE` of the node that wrote the state.sql, or a file in a recording's manifest.json format")
	fs.Func("genesis-time", "genesis `TIME` for a state.sql", func(text string) (err error) {
		if f.genesisTime, err = literal.Time(text); err != nil {
			return errors.New("expected a time such as 2023-07-14T08:00:00Z")
		}
		f.genesisTime = f.genesisTime.UTC()
		return nil
	})
	fs.StringVar(&f.genesisExtra, "genesis-extra-data", "", "genesis extra data `TEXT` for a state.sql")
}

// parse checks the flags and sets the source.
func (f *replayFlags) parse(args []string) error {
	switch {
	case len(args) == 0:
		return command.Usagef("missing argument: a recording directory or a state.sql")
	case f.dataDir != "" && f.database != "":
		return command.Usagef("--data-dir and --database cannot be used together")
	case f.fromLayer > math.MaxUint32 || f.stopAt > math.MaxUint32:
		return command.Usagef("--from-layer and --stop-at must fit into 32 bits")
	case f.stopAt > 0 && f.fromLayer > f.stopAt:
		return command.Usagef("--from-layer %d is after --stop-at %d", f.fromLayer, f.stopAt)
	}
	f.source = args[0]
	return nil
}

// New returns the command replay.
func New(ui *terminal.UI) *cobra.Command {
	f := new(replayFlags)
	c := &cobra.Command{
		Use: "replay [flags] DIR|state.sql", Short: "replay a recorded network and compare the results",
		Long: replayText,
	}
	f.declare(c.Flags())
	nodeconfig.CompletePresets(c)
	return command.WithArgs(c, 0, 1, func(ctx context.Context, args []string) error {
		if err := f.parse(args); err != nil {
			return err
		}
		return runReplay(ctx, ui, f)
	})
}

// runReplay opens the source, replays it, and prints the report. Differences fail the command.
func runReplay(ctx context.Context, ui *terminal.UI, f *replayFlags) error {
	line := newProgress(ui)
	defer line.close()
	params, err := f.network(line.Notice)
	if err != nil {
		return err
	}
	if rowfile.LacksLog(f.source) {
		line.Notice("%s: %s", f.source, rowfile.LogHint)
	}
	line.Notice("reading %s", f.source)
	src, err := historyfile.Open(ctx, f.source, params)
	if err != nil {
		return err
	}
	defer src.Close()
	report, err := replaySource(ctx, ui, f, src, line)
	line.close()
	if err != nil {
		if report != nil && report.Differences > 0 {
			fmt.Fprintf(ui.Stderr, "differences before the error: %d\n", report.Differences)
		}
		return err
	}
	if f.asJSON {
		return command.Verdict(report.Differences == 0, ui.PrintJSON(report))
	}
	return command.Verdict(report.Differences == 0, printTable(ui.Table(), report))
}

// replaySource starts a node, replays the source to it, and stops it.
func replaySource(
	ctx context.Context, ui *terminal.UI, f *replayFlags, src history.Source, line *progressLine,
) (*replay.Report, error) {
	if err := hardware.InspectPow(ui, randomx.Config{}); err != nil {
		return nil, err
	}
	dir := f.dataDir
	if dir == "" && f.database == "" {
		temp, err := os.MkdirTemp("", "smeshery-replay-")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(temp)
		dir = temp
	}
	level := slog.LevelError + 4 // the replay reports problems itself
	if f.verbose {
		level = slog.LevelInfo
	}
	params := src.Params()
	seed := params.Genesis.ID()
	clock := new(replay.Clock)
	arrivals := new(replay.Arrivals)
	line.Notice("starting the node")
	target, err := node.Start(ctx, node.Config{
		DataDir: dir, DatabaseURL: f.database, Network: params, Seed: seed[:],
		Now: clock.Now, Received: arrivals.Received, Log: ui.Logger(level),
	})
	if err != nil {
		return nil, err
	}
	defer func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
		defer cancel()
		line.Notice("stopping the node")
		target.Stop(stopping)
	}()
	watch, running := actor.NewGroup(ctx)
	defer watch.Stop()
	watch.Go(func() error {
		select {
		case <-target.Failed():
			return target.Err()
		case <-running.Done():
			return nil
		}
	})
	report, err := replay.Run(running, replay.Config{
		Source: src, Target: target, Clock: clock, Arrivals: arrivals,
		FromLayer: wire.LayerID(f.fromLayer), StopAt: wire.LayerID(f.stopAt), Progress: line,
	})
	hidesFailureOfNode := err != nil && target.Err() != nil && !errors.Is(err, target.Err())
	if hidesFailureOfNode {
		err = target.Err()
	}
	return report, err
}
