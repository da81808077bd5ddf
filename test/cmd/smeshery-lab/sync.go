package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/test/bench"
)

const syncText = `Generates the history of a fastnet, and measures how long new nodes take to sync it from one peer:
Smeshery from Smeshery, and with --go-spacemesh also both programs from go-spacemesh. Prints a
table in Markdown.`

func syncCommand(program *string) *cobra.Command {
	c := &cobra.Command{Use: "bench-sync", Short: "measure how fast new nodes sync", Long: syncText, Args: cobra.NoArgs}
	o := bench.SyncOptions{Progress: progress()}
	goSpacemesh := goSpacemeshFlag(c)
	c.Flags().IntVar(&o.Epochs, "epochs", 40, "`number` of epochs with ballots")
	c.Flags().IntVar(&o.Identities, "identities", 1000, "`number` of identities in the network")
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
		table, err := bench.Sync(c.Context(), o)
		fmt.Print(table)
		return err
	}
	return c
}
