package cli

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/app/snapshot"
	"github.com/smeshery/smeshery/app/source"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

const snapshotImportText = `Starts a node from the history of another one, instead of syncing it. The snapshot is a
file of snapshot export, or the state.sql of a go-spacemesh node. It may be compressed with zstd,
and may be an http or https URL. You trust its author: only the genesis, the chain of layer
hashes, the ids of all objects and a random sample of signatures are checked.

The node must be stopped, and must have no history yet. Its keys and signing records are not
changed. Name its network with the settings of smeshery run, such as --config or --preset.

If the import is interrupted or killed, the same command resumes it, and also the download. The
node does not start until the import has finished.
See "Starting from a snapshot" in docs/operations.`

const snapshotExportText = `Writes the history of a node to a new FILE, for snapshot import. The node may run meanwhile.
FILE is compressed if its name ends with .zst. It has only what the whole network knows: no keys
and no signing records.

go-spacemesh cannot read that file. To go back to go-spacemesh, let it create an empty state.sql,
stop it, and name that file with --for-go-spacemesh. If the export fails, the file stays empty.
See "Going back to go-spacemesh" in docs/operations/snapshots.md.`

func snapshotCommand(e *env) *cobra.Command {
	return e.parent("snapshot", "start a node from the history of another", "",
		snapshotImportCommand(e), snapshotExportCommand(e), snapshotDiscardCommand(e))
}

// snapshotNode declares the settings of a node as flags, and returns a function that resolves them.
func snapshotNode(c *cobra.Command, database string) func() (*config.Config, error) {
	var args []string
	shown := map[string]string{
		"data-dir": dataDirText, "config": configFileText,
		"preset": "`NAME` of the network", "database": database,
	}
	recordSettings(&args).VisitAll(func(s *pflag.Flag) {
		s.Usage = shown[s.Name]
		s.Hidden = shown[s.Name] == ""
		s.DefValue = ""
		c.Flags().AddFlag(s)
	})
	completePresets(c)
	return func() (*config.Config, error) {
		cfg, err := findNode(args)
		if err != nil {
			return nil, err
		}
		return asStarted(cfg)
	}
}

const ownerText = "`URL` of an external Postgres, with the login of smeshery migrate"

// ownerURL is empty for a private Postgres.
func ownerURL(cfg *config.Config) string {
	return cmp.Or(cfg.Smeshery.DatabaseAdmin, cfg.Smeshery.Database)
}

func snapshotImportCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "import FILE|URL [flags]", Short: "load a snapshot into a new node", Long: snapshotImportText,
	}
	var o snapshot.Options
	c.Flags().IntVar(&o.Sample, "sample", 2000,
		"verify the signatures of `N` random ATXs and N ballots; 0 for a generated history")
	c.Flags().StringVar(&o.WorkDir, "work-dir", "",
		"`directory` for the download and the decompressed file (default the data directory)")
	c.Flags().Func("sha256", "refuse a file that does not have this `HASH`", func(text string) (err error) {
		o.SHA256, err = download.ParseChecksum(text)
		return err
	})
	ifEmpty := c.Flags().Bool("if-empty", false, "do nothing, and succeed, if the node has a history")
	settings := snapshotNode(c, ownerText)
	asJSON := jsonFlag(c.Flags())
	return withArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if o.Sample < 0 {
			return usagef("--sample %d, expected 0 or more", o.Sample)
		}
		cfg, err := settings()
		if err != nil {
			return err
		}
		err = importSnapshot(ctx, e, cfg, args[0], o, *asJSON)
		if *ifEmpty && errors.Is(err, snapshot.ErrHistory) {
			if *asJSON {
				return printJSON(e, object{"imported": false})
			}
			fmt.Fprintln(e.stdout, "this node has a history; nothing was imported")
			return nil
		}
		return err
	})
}

func importSnapshot(
	ctx context.Context, e *env, cfg *config.Config, from string, o snapshot.Options, asJSON bool,
) (err error) {
	if o.Network, err = cfg.Params(); err != nil {
		return err
	}
	if o.Network.Genesis.Time.IsZero() {
		return usagef("the genesis time is missing; name the network with --config, as for smeshery run")
	}
	dir := cfg.Main.DataFolder
	o.WorkDir = cmp.Or(o.WorkDir, dir)
	if ownerURL(cfg) == "" {
		o.DatabaseDir = dir
		if err := node.CheckDir(dir, o.Network.Genesis); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if source.LacksLog(from) {
		fmt.Fprintf(e.stderr, "note: %s: %s\n", from, source.LogHint)
	}
	url, stop, err := reachNewDatabase(ctx, ownerURL(cfg), dir)
	if err != nil {
		return err
	}
	defer stop()
	b := newBar(e)
	began := time.Now()
	o.Database = url
	o.Progress = b.showStep
	report, err := snapshot.Import(ctx, from, o)
	b.close()
	if report != nil && asJSON {
		return cmp.Or(err, printJSON(e, object{
			"imported": true, "rows": report.Rows, "last_layer": report.Tip, "notes": report.Notes,
			"layer_hash": hex.EncodeToString(report.Hash[:]), "sha256": hex.EncodeToString(report.SHA256),
		}))
	}
	if report != nil {
		printImport(e.stdout, report, &o, time.Since(began))
	}
	return err
}

// reachNewDatabase is reachDatabase for a data directory that may not exist yet.
func reachNewDatabase(ctx context.Context, url, dir string) (_ string, stop func(), err error) {
	if url == "" {
		if err := datadir.Check(dir); err != nil {
			return "", nil, err
		}
		// Postgres may run as another user in a subdirectory.
		if err := os.MkdirAll(dir, 0o711); err != nil {
			return "", nil, fmt.Errorf("--data-dir: %w", err)
		}
	}
	return reachDatabase(ctx, url, dir)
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
		fmt.Fprintln(out, "The hash of the layer covers no balances. Compare the hash of the whole file\n"+
			"with the one that its author has given you.")
	}
	fmt.Fprintln(out, "Start the node; it syncs the rest.")
}

func rowCounts(rows map[source.Kind]int) string {
	var parts []string
	for _, k := range []source.Kind{source.ATXs, source.Ballots, source.Blocks, source.Transactions} {
		parts = append(parts, fmt.Sprintf("%d %s", rows[k], k))
	}
	return strings.Replace(strings.Join(parts, ", "), string(source.ATXs), "ATXs", 1)
}

func snapshotExportCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "export FILE [flags]", Short: "write the history of a node to a file", Long: snapshotExportText,
	}
	forGoSpacemesh := c.Flags().Bool("for-go-spacemesh", false,
		"FILE is an empty state.sql that go-spacemesh has created; fill it")
	settings := snapshotNode(c, "`URL` of an external Postgres")
	asJSON := jsonFlag(c.Flags())
	return withArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		cfg, err := settings()
		if err != nil {
			return err
		}
		url, stop, err := reachExisting(ctx, cmp.Or(cfg.Smeshery.Database, ownerURL(cfg)), cfg.Main.DataFolder)
		if errors.Is(err, postgres.ErrInUse) {
			stop = func() {}
			url, err = postgres.Running(postgres.Config{Dir: filepath.Join(cfg.Main.DataFolder, postgres.Dir)})
		}
		if err != nil {
			return err
		}
		defer stop()
		export := snapshot.Export
		if *forGoSpacemesh {
			export = snapshot.ExportForGoSpacemesh
		}
		b := newBar(e)
		rows, err := export(ctx, url, args[0], b.showStep)
		var sum download.Checksum
		if err == nil {
			sum, err = snapshot.Checksum(ctx, args[0], b.showStep)
		}
		b.close()
		if err != nil {
			return err
		}
		if *asJSON {
			return printJSON(e, object{"rows": rows, "sha256": hex.EncodeToString(sum)})
		}
		fmt.Fprintf(e.stdout, "wrote %s to %s\nsha256 %x\n", rowCounts(rows), args[0], sum)
		return nil
	})
}

// reachExisting is reachDatabase, but creates no database.
func reachExisting(ctx context.Context, url, dir string) (_ string, stop func(), err error) {
	if !hasDatabase(url, dir) {
		return "", nil, usagef("%s has no database; name the node with --data-dir or --database", dir)
	}
	return reachDatabase(ctx, url, dir)
}

// hasDatabase reports whether reachDatabase would create none.
func hasDatabase(url, dir string) bool {
	_, err := os.Stat(filepath.Join(dir, postgres.Dir))
	return url != "" || !errors.Is(err, fs.ErrNotExist)
}

func snapshotDiscardCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "discard [flags]", Short: "delete what an unfinished import has loaded",
		Long: "Deletes what an unfinished import has loaded, so that the node can start and sync. It never\n" +
			"deletes the history of a finished import or of a node, nor keys or signing records.",
	}
	settings := snapshotNode(c, ownerText)
	return withRun(c, func(ctx context.Context) error {
		cfg, err := settings()
		if err != nil {
			return err
		}
		url, stop, err := reachExisting(ctx, ownerURL(cfg), cfg.Main.DataFolder)
		if err != nil {
			return err
		}
		defer stop()
		b := newBar(e)
		err = snapshot.Discard(ctx, url, b.showStep)
		b.close()
		if err != nil {
			return err
		}
		fmt.Fprintln(e.stdout, "the unfinished import was discarded")
		return nil
	})
}

// showStep implements snapshot.Progress.
func (b *bar) showStep(step string, done, total int64) {
	inBytes := step == snapshot.Downloading || step == snapshot.Decompressing || step == snapshot.Compressing ||
		step == snapshot.Hashing
	b.show(step, done, total, int64(bit(inBytes)))
}
