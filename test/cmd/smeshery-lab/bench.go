package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/test/bench"
)

const benchText = `Generates a history with mainnet's parameters, runs a node on it beside a peer on loopback, and
prints what it measures as a table in Markdown. Exits with 1 if a row could not be measured.

The size small has three epochs of 1.1 million ATXs. The size full has 5.4 million in an epoch,
and as many older epochs as fit into 35 GB. The other flags for sizes change the named size.

The history is removed afterwards. With --retain it stays, and a later run with the same
--data-dir uses it again.

With --go-spacemesh, the row recovery also starts that program on the same history.`

func benchCommand(program *string) *cobra.Command {
	c := &cobra.Command{
		Use: "bench-network", Short: "measure a node in a network of mainnet's size", Long: benchText,
		Args: cobra.NoArgs,
	}
	fs := c.Flags()
	o := bench.Options{Progress: progress()}
	size := sizeFlags(fs)
	goSpacemesh := goSpacemeshFlag(c)
	fs.StringVar(&o.Dir, "data-dir", "", "`directory` of the history; default is a temporary one")
	fs.BoolVar(&o.Retain, "retain", false, "leave a new history and the logs in the directory")
	fs.StringSliceVar(&o.Rows, "rows", nil, "measure only these `names`: "+strings.Join(bench.RowNames(), ", "))
	snapshot := fs.String("snapshot", "", "measure nothing; write the history to this `file` as a snapshot")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		if o.Size, err = size(); err != nil {
			return err
		}
		if o.Program, err = executable("--smeshery", *program); err != nil {
			return err
		}
		if o.GoSpacemesh, err = goSpacemesh(); err != nil {
			return err
		}
		return runBench(c.Context(), o, *snapshot)
	}
	return c
}

// sizeFlags adds the flags for sizes. Without any of them the size is zero.
func sizeFlags(to *pflag.FlagSet) func() (bench.Size, error) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	name := fs.String("size", "small", "`name` of the size: small or full")
	atxs := fs.Int("atxs", 0, "`number` of ATXs in an epoch")
	epochs := fs.Int("epochs", 0, "`number` of epochs with ATXs, including the current and the next one")
	disk := fs.Float64("disk", 0, "`gigabytes` of the database, which limit the older epochs")
	identities := fs.Int("identities", 0, "`number` of local identities")
	layers := fs.Uint32("layers-per-epoch", 0, "`number` of layers in an epoch, instead of mainnet's")
	duration := fs.Duration("layer-duration", 0, "`length` of a layer, instead of 30s")
	to.AddFlagSet(fs)
	return func() (s bench.Size, _ error) {
		given := false
		fs.VisitAll(func(f *pflag.Flag) { given = given || f.Changed })
		if !given {
			return s, nil
		}
		s, ok := bench.Sizes()[*name]
		if !ok {
			return s, fmt.Errorf("--size: %q, expected small or full", *name)
		}
		if *disk != 0 || *epochs != 0 {
			s.Disk = int64(*disk * 1e9)
			s.Epochs = *epochs
		}
		s.ATXs = cmp.Or(*atxs, s.ATXs)
		s.Identities = cmp.Or(*identities, s.Identities)
		s.LayersPerEpoch = cmp.Or(*layers, s.LayersPerEpoch)
		s.LayerDuration = cmp.Or(*duration, s.LayerDuration)
		return s, nil
	}
}

func runBench(ctx context.Context, o bench.Options, snapshot string) (err error) {
	if o.Dir != "" {
		o.Dir, err = filepath.Abs(o.Dir)
	}
	if err != nil {
		return err
	}
	if snapshot != "" {
		return bench.WriteSnapshot(ctx, o, snapshot)
	}
	report, err := bench.Run(ctx, o)
	if report == nil {
		return err
	}
	fmt.Print(report.Markdown())
	if err == nil && report.Failed() {
		return errFailed
	}
	return err
}
