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
	long := c.Flags().Bool("long-layers", false, "only compare the processor time, with layers of five minutes")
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
		return runInterop(c.Context(), *dir, smeshery, goSpacemesh, *epochs, *long)
	}
	return c
}

func runInterop(ctx context.Context, dir, smeshery, goSpacemesh string, epochs int, long bool) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	o := testnet.Options{Preset: "fastnet", Nodes: 4, Identities: 1, GoSpacemesh: goSpacemesh}
	minutes := epochs + 13
	run := func(ctx context.Context, n *testnet.Network, dir string) interop.Report {
		return interop.Run(ctx, n, dir, epochs)
	}
	if long {
		minutes = 41
		run = interop.Measure
		o.Config = filepath.Join(dir, "long-layers.json")
		err := errors.Join(os.MkdirAll(dir, 0o711), atomicfile.Replace(o.Config, []byte(interop.LongLayers), 0o600))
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
	fmt.Printf("The checks take about %d minutes. This command shows the nodes:\n", minutes)
	fmt.Printf("  %s testnet status --data-dir %s\n\n", smeshery, dir)
	return n.Run(ctx, func(ctx context.Context) error {
		report := run(ctx, n, dir)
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
