package main

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/test/bench"
)

const identitiesText = `Lets nodes run many identities through ten layers, with registrations, proofs of
tiny PoST data, ATXs, proposals and votes. There is a network for each number of identities, and with
--go-spacemesh another one for that program. All run side by side. Prints tables in Markdown with the
CPU time and the memory of all processes. Fails unless each identity has published its ATXs and has
earned.`

func identitiesCommand(program *string) *cobra.Command {
	c := &cobra.Command{
		Use: "bench-identities", Short: "measure what a node needs for its identities", Long: identitiesText,
		Args: cobra.NoArgs,
	}
	o := bench.FarmOptions{Progress: progress()}
	goSpacemesh := goSpacemeshFlag(c)
	c.Flags().IntSliceVar(&o.Identities, "identities", []int{1, 100, 1000}, "`numbers` of identities")
	c.Flags().IntSliceVar(&o.Replicas, "replicas", nil,
		"`numbers` of replicas of activation; by default the node is one process")
	c.Flags().DurationVar(&o.Layer, "layer-duration", 5*time.Minute, "`duration` of a layer")
	c.Flags().BoolVar(&o.Retain, "retain", false, "leave the nodes and their logs in the temporary directory")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		isTooSmall := func(n int) bool { return n < 1 }
		if slices.ContainsFunc(slices.Concat(o.Identities, o.Replicas), isTooSmall) {
			return errors.New("--identities and --replicas: expected numbers from 1 on")
		}
		if o.Layer < 6*time.Second {
			return errors.New("--layer-duration: expected at least 6s")
		}
		if o.Program, err = executable("--smeshery", *program); err != nil {
			return err
		}
		if o.GoSpacemesh, err = goSpacemesh(); err != nil {
			return err
		}
		tables, err := bench.Farm(c.Context(), o)
		fmt.Print(tables)
		return err
	}
	return c
}
