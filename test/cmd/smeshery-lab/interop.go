package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/test/interop"
)

const interopText = `Runs a new fastnet of two Smeshery nodes and two of go-spacemesh, which needs its
post-service beside it. Checks that they agree, that transactions enter through both kinds, that a
new node of each kind syncs from the other kind, that go-spacemesh continues an exported snapshot,
and that no node rejects a message. Then it restarts the network from the state.sql of go-spacemesh,
and checks it again. At the end an identity moves from Smeshery to go-spacemesh. Exits with 1 if a
check fails.`

func interopCommand(program *string) *cobra.Command {
	c := &cobra.Command{
		Use: "interop --go-spacemesh FILE --data-dir DIRECTORY", Short: "check a network with nodes of go-spacemesh",
		Long: interopText, Args: cobra.NoArgs,
	}
	binary := goSpacemeshFlag(c)
	dir := c.Flags().String("data-dir", "", "new `directory` of the network")
	epochs := c.Flags().Int("epochs", 10, "`number` of epochs with ballots")
	long := c.Flags().Bool("long-layers", false, "only compare the CPU time, with layers of five minutes")
	speed := c.Flags().Bool("speed", false, "only compare the CPU time, and the sync of new nodes")
	c.MarkFlagsMutuallyExclusive("epochs", "long-layers", "speed")
	c.RunE = func(c *cobra.Command, _ []string) error {
		files, _ := os.ReadDir(*dir) // it need not exist
		switch {
		case c.Flag("go-spacemesh").Value.String() == "" || *dir == "":
			return errors.New("--go-spacemesh and --data-dir are required")
		case *epochs < interop.MinEpochs:
			return fmt.Errorf("--epochs: %d, expected at least %d", *epochs, interop.MinEpochs)
		case len(files) > 0:
			return fmt.Errorf("--data-dir: %s has files, expected a new directory", *dir)
		}
		smeshery, err := executable("--smeshery", *program)
		if err != nil {
			return err
		}
		goSpacemesh, err := binary()
		if err != nil {
			return err
		}
		chosen := allChecks(*epochs)
		if *speed {
			chosen = speedChecks()
		}
		if *long {
			chosen = longLayerChecks()
		}
		return runInterop(c.Context(), *dir, smeshery, goSpacemesh, chosen)
	}
	return c
}

// checks are what a run does with its network.
type checks struct {
	minutes int
	// config has the settings that differ from fastnet's; it may be empty.
	config string
	run    func(ctx context.Context, n *testnet.Network, dir string) interop.Report
}

func allChecks(epochs int) checks {
	return checks{minutes: epochs + 13, run: func(ctx context.Context, n *testnet.Network, dir string) interop.Report {
		return interop.Run(ctx, n, dir, epochs)
	}}
}

func speedChecks() checks {
	const epochsOfPeriod = 2
	return checks{minutes: 13, run: func(ctx context.Context, n *testnet.Network, dir string) interop.Report {
		return append(interop.MeasureCPUTime(ctx, n, dir, epochsOfPeriod), interop.MeasureSync(ctx, n, dir)...)
	}}
}

func longLayerChecks() checks {
	const epochsOfPeriod = 1
	run := func(ctx context.Context, n *testnet.Network, dir string) interop.Report {
		return interop.MeasureCPUTime(ctx, n, dir, epochsOfPeriod)
	}
	return checks{minutes: 51, config: interop.LongLayers, run: run}
}

func runInterop(ctx context.Context, dir, smeshery, goSpacemesh string, chosen checks) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	o := testnet.Options{Preset: "fastnet", Nodes: 4, Identities: 1, GoSpacemesh: goSpacemesh}
	if chosen.config != "" {
		o.Config = filepath.Join(dir, "settings.json")
		err := errors.Join(os.MkdirAll(dir, 0o711), atomicfile.Replace(o.Config, []byte(chosen.config), 0o600))
		if err != nil {
			return err
		}
	}
	plan, err := testnet.LoadPlan(ctx, dir, o)
	if err != nil {
		return err
	}
	n, err := testnet.Start(ctx, dir, smeshery, plan, func(format string, args ...any) {
		fmt.Fprintf(os.Stderr, "smeshery-lab interop: "+format+"\n", args...)
	})
	if err != nil {
		return err
	}
	fmt.Printf("The checks take about %d minutes. This command shows the nodes:\n", chosen.minutes)
	fmt.Printf("  %s testnet status --data-dir %s\n\n", smeshery, dir)
	return n.Run(ctx, func(ctx context.Context) error {
		report := chosen.run(ctx, n, dir)
		if ctx.Err() != nil {
			return fmt.Errorf("checks aborted: %w", ctx.Err())
		}
		fmt.Print(report.Text())
		if !report.Passed() {
			return errFailed
		}
		return nil
	})
}
