package main

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/test/bench"
)

const callsText = `Starts a node and a storage worker with many identities, and 40 of them on each disk. Times
their restarts, the commands and the console's pages, and measures what both use while they are idle.
Prints a table in Markdown, with the ratio of the last farm to the first.`

func callsCommand(program *string) *cobra.Command {
	c := &cobra.Command{
		Use: "bench-calls", Short: "time what users call in farms of several sizes", Long: callsText,
		Args: cobra.NoArgs,
	}
	o := bench.FarmOptions{Progress: progress()}
	c.Flags().IntSliceVar(&o.Identities, "identities", []int{1, 1000, 10_000}, "`numbers` of identities")
	c.Flags().DurationVar(&o.Layer, "layer-duration", 5*time.Minute,
		"`duration` of a layer, and of the idle measurement")
	c.Flags().BoolVar(&o.Retain, "retain", false, "leave the nodes and their logs in the temporary directory")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		if slices.ContainsFunc(o.Identities, func(n int) bool { return n < 1 }) {
			return errors.New("--identities: expected numbers from 1 on")
		}
		if o.Program, err = executable("--smeshery", *program); err != nil {
			return err
		}
		table, err := bench.Calls(c.Context(), o)
		fmt.Print(table)
		return err
	}
	return c
}
