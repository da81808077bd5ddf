package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/test/bench"
)

const syncText = `Generates the history of a fastnet, and measures how long new nodes take to sync it from one peer:
Smeshery from Smeshery, and with --go-spacemesh also both programs from go-spacemesh. Prints a
table in Markdown.`

const proofsText = `Generates the history of a fastnet whose PoST proofs cost as much to verify as those of mainnet, and
has new nodes sync it with RandomX's dataset. Prints a table in Markdown with the time and the CPU
time of the whole sync, and the CPU time for a first ATX, a later ATX and a ballot; with
--go-spacemesh for both programs, and their ratios.`

func syncCommand(program *string) *cobra.Command {
	c := &cobra.Command{Use: "bench-sync", Short: "measure how fast new nodes sync", Long: syncText}
	return withSyncFlags(c, program, bench.Sync, bench.SyncOptions{Epochs: 40, Identities: 1000})
}

func proofsCommand(program *string) *cobra.Command {
	c := &cobra.Command{Use: "bench-proofs", Short: "measure what a first sync with PoST proofs costs",
		Long: proofsText}
	return withSyncFlags(c, program, bench.Proofs, bench.SyncOptions{Epochs: 5, Identities: 300})
}

// withSyncFlags makes a command run a benchmark of the sync. The options have the defaults of its flags.
func withSyncFlags(
	c *cobra.Command, program *string, run func(context.Context, bench.SyncOptions) (string, error),
	o bench.SyncOptions,
) *cobra.Command {
	c.Args = cobra.NoArgs
	o.Progress = progress()
	goSpacemesh := goSpacemeshFlag(c)
	c.Flags().IntVar(&o.Epochs, "epochs", o.Epochs, "`number` of epochs with ballots")
	c.Flags().IntVar(&o.Identities, "identities", o.Identities, "`number` of identities in the network")
	c.Flags().BoolVar(&o.Retain, "retain", false, "leave the nodes and their logs in the temporary directory")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		if o.Epochs < bench.MinSyncEpochs || o.Identities < 1 {
			return fmt.Errorf("expected at least %d epochs and one identity", bench.MinSyncEpochs)
		}
		if o.Program, err = executable("--smeshery", *program); err != nil {
			return err
		}
		if o.GoSpacemesh, err = goSpacemesh(); err != nil {
			return err
		}
		table, err := run(c.Context(), o)
		fmt.Print(table)
		return err
	}
	return c
}
