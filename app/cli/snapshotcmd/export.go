package snapshotcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/snapshot"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

const snapshotExportText = `Writes a node's history to a new FILE for node snapshot import. The node can keep
running. FILE is compressed if its name ends in .zst. It contains only public network data, and no keys or
signing records.

go-spacemesh cannot read that file. To go back to go-spacemesh, let it create an empty state.sql, stop it, and
pass that file with --for-go-spacemesh. If the export fails, the file stays empty. See "Going back to
go-spacemesh" in docs/operations/snapshots.md.`

func snapshotExportCommand(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "export FILE [flags]", Short: "write a node's history to a file", Long: snapshotExportText,
	}
	forGoSpacemesh := c.Flags().Bool("for-go-spacemesh", false,
		"fill FILE, an empty state.sql created by go-spacemesh")
	settings := snapshotNode(c, "`URL` of an external Postgres")
	asJSON := command.JSONFlag(c.Flags())
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		cfg, err := settings()
		if err != nil {
			return err
		}
		url, stop, err := database.ReachExisting(ctx, cmp.Or(cfg.Smeshery.Database, nodeconfig.OwnerURL(cfg)),
			cfg.Main.DataFolder)
		// The node is running. An export only reads, so it uses the node's Postgres.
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
		b := progress.NewBar(ui)
		rows, err := export(ctx, url, args[0], showSteps(b))
		var sum download.Checksum
		if err == nil {
			sum, err = snapshot.Checksum(ctx, args[0], showSteps(b))
		}
		b.Close()
		if err != nil {
			return err
		}
		if *asJSON {
			return ui.PrintJSON(terminal.Object{"rows": rows, "sha256": hex.EncodeToString(sum)})
		}
		fmt.Fprintf(ui.Stdout, "wrote %s to %s\nsha256 %x\n", rowCounts(rows), args[0], sum)
		return nil
	})
}
