package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/tools/testnet"
)

const interopText = `Runs a new fastnet of two Smeshery nodes and two of go-spacemesh, which needs its
post-service beside it. Checks that they agree, that transactions enter through both kinds, that a
new node of each kind syncs from the other kind, and that no node rejects a message. Then it restarts
the network from the state.sql of go-spacemesh, and checks it again. Exits with 1 if a check fails.`

func testnetInterop(e *env, dir *string) *cobra.Command {
	c := &cobra.Command{
		Use: "interop --go-spacemesh FILE", Short: "check a network with nodes of go-spacemesh", Long: interopText,
	}
	binary := c.Flags().String("go-spacemesh", "", "`file` of the go-spacemesh program")
	epochs := c.Flags().Int("epochs", 10, "`number` of epochs with ballots")
	return e.withRun(c, func(ctx context.Context, args []string) (int, error) {
		files, _ := os.ReadDir(*dir) // it need not exist
		switch err := noArguments(args); {
		case err != nil:
			return exitError, err
		case *binary == "":
			return exitError, usagef("--go-spacemesh is required")
		case *epochs < testnet.MinInteropEpochs:
			return exitError, usagef("--epochs: %d, expected at least %d", *epochs, testnet.MinInteropEpochs)
		case len(files) > 0:
			return exitError, usagef("--data-dir: %s has files, expected a new directory", *dir)
		}
		path, err := filepath.Abs(*binary)
		if err == nil {
			_, err = exec.LookPath(path)
		}
		if err != nil {
			return exitError, usagef("--go-spacemesh: %v", err)
		}
		return runInterop(ctx, e, *dir, path, *epochs)
	})
}

func runInterop(ctx context.Context, e *env, dir, goSpacemesh string, epochs int) (int, error) {
	var report testnet.Report
	o := testnet.Options{Preset: "fastnet", Nodes: 4, Identities: 1, GoSpacemesh: goSpacemesh}
	err := runTestnet(ctx, e, dir, o, func(ctx context.Context, n *testnet.Network) error {
		fmt.Fprintf(e.stdout, "The checks take about %d minutes; testnet status shows the nodes.\n\n", epochs+9)
		if report = n.Interop(ctx, epochs); ctx.Err() != nil {
			return fmt.Errorf("checks aborted: %w", ctx.Err())
		}
		fmt.Fprint(e.stdout, report.Text())
		return nil
	})
	return exitError * bit(err != nil || !report.Passed()), err
}
