package snapshotcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/snapshot"
	"github.com/smeshery/smeshery/internal/platform/download"
)

const snapshotImportText = `Starts a node from another node's history instead of syncing it. The snapshot is a
file from node snapshot export, or a go-spacemesh node's state.sql. It may be compressed with zstd, and may be a
URL; plain http requires --sha256. You must trust its author: only the genesis, the layer hash chain, all object
ids and a random sample of signatures are checked. A compressed file may expand to at most 100 times its size,
plus 64 MiB.

The node must be stopped and must have no history yet. Its keys and signing records are not changed. Specify its
network as for smeshery run, for example with --network or --preset.

If the import is interrupted, run the same command again to resume both the download and the import. The node
will not start until the import has finished. See docs/operations/snapshots.md.`

func snapshotImportCommand(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "import FILE|URL [flags]", Short: "load a snapshot into a new node", Long: snapshotImportText,
	}
	var o snapshot.Options
	c.Flags().IntVar(&o.Sample, "sample", 2000,
		"verify the signatures of `N` random ATXs and N ballots; 0 for a generated history")
	c.Flags().StringVar(&o.WorkDir, "work-dir", "",
		"`directory` for the download and the decompressed file (default the data directory)")
	c.Flags().Func("sha256", "reject the file unless it has this `HASH`", func(text string) (err error) {
		o.SHA256, err = download.ParseChecksum(text)
		return err
	})
	ifEmpty := c.Flags().Bool("if-empty", false, "succeed without doing anything if the node already has a history")
	settings := snapshotNode(c, ownerText)
	asJSON := command.JSONFlag(c.Flags())
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if o.Sample < 0 {
			return command.Usagef("--sample %d, expected 0 or more", o.Sample)
		}
		cfg, err := settings()
		if err != nil {
			return err
		}
		err = importSnapshot(ctx, ui, cfg, args[0], o, *asJSON)
		if *ifEmpty && errors.Is(err, snapshot.ErrHistory) {
			if *asJSON {
				return ui.PrintJSON(terminal.Object{"imported": false})
			}
			fmt.Fprintln(ui.Stdout, "this node already has a history; nothing was imported")
			return nil
		}
		return err
	})
}

// importSnapshot loads the snapshot at a path or URL into the node's database, and prints the report.
func importSnapshot(
	ctx context.Context, ui *terminal.UI, cfg *config.Config, from string, options snapshot.Options, asJSON bool,
) (err error) {
	if options.Network, err = cfg.Params(); err != nil {
		return err
	}
	if options.Network.Genesis.Time.IsZero() {
		return command.Usagef("the genesis time is missing; specify the network with --network, as for smeshery run")
	}
	dir := cfg.Main.DataFolder
	options.WorkDir = cmp.Or(options.WorkDir, dir)
	if nodeconfig.OwnerURL(cfg) == "" {
		options.DatabaseDir = dir
		if err := node.CheckDir(dir, options.Network.Genesis); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if rowfile.LacksLog(from) {
		fmt.Fprintf(ui.Stderr, "note: %s: %s\n", from, rowfile.LogHint)
	}
	url, stop, err := database.ReachNew(ctx, nodeconfig.OwnerURL(cfg), dir)
	if err != nil {
		return err
	}
	defer stop()
	bar := progress.NewBar(ui)
	began := time.Now()
	options.Database = url
	options.Progress = showSteps(bar)
	report, err := snapshot.Import(ctx, from, options)
	bar.Close()
	if report != nil && asJSON {
		return cmp.Or(err, ui.PrintJSON(terminal.Object{
			"imported": true, "rows": report.Rows, "last_layer": report.Tip, "notes": report.Notes,
			"layer_hash": hex.EncodeToString(report.Hash[:]), "sha256": hex.EncodeToString(report.SHA256),
		}))
	}
	if report != nil {
		printImport(ui.Stdout, report, &options, time.Since(began))
	}
	return err
}

func printImport(out io.Writer, r *snapshot.Report, o *snapshot.Options, took time.Duration) {
	fmt.Fprintf(out, "imported   %s, in %v", rowCounts(r.Rows), took.Round(100*time.Millisecond))
	if r.Resumed {
		fmt.Fprint(out, " (resumed)")
	}
	fmt.Fprintf(out, "\nlast layer %v\n  hash       %x\n", r.Tip, r.Hash[:])
	fmt.Fprintf(out, "whole file, by SHA-256\n  hash       %x\n", r.SHA256)
	genesis := o.Network.Genesis.ID()
	fmt.Fprintf(out, "checked    the chain of layer hashes from layer %v; the ids of all objects\n", r.First)
	if r.ATXs+r.Ballots > 0 {
		fmt.Fprintf(out, "           genesis id %x; a random sample of %d ATXs and %d ballots, with signatures\n",
			genesis[:], r.ATXs, r.Ballots)
	} else {
		fmt.Fprintln(out, "           no sample, and therefore not the genesis id")
	}
	fmt.Fprint(out, `trusted    all other signatures and weights; PoST and PoET proofs, eligibilities, certificates and
           malfeasance proofs; beacons and the validity of blocks; accounts, rewards and results
           of transactions; state roots; that nothing is missing
`)
	for _, note := range r.Notes {
		fmt.Fprintf(out, "note: %s\n", note)
	}
	if o.SHA256 == nil {
		fmt.Fprintln(out, "The layer hash does not cover balances. Compare the hash of the whole file\n"+
			"with the one that its author gave you.")
	}
	fmt.Fprintln(out, "Start the node to sync the rest.")
}
