package snapshotcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/snapshot"
)

// New returns the command snapshot.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "snapshot", "start a node from another node's history", "",
		snapshotImportCommand(ui), snapshotExportCommand(ui), snapshotDiscardCommand(ui))
}

// snapshotNode declares the settings of a node as flags, and returns a function that resolves them.
func snapshotNode(c *cobra.Command, database string) func() (*config.Config, error) {
	var args []string
	shown := map[string]string{
		"data-dir": nodeconfig.DataDirText, "config": nodeconfig.ConfigFileText,
		"network": nodeconfig.NetworkText, "preset": "network `NAME`", "database": database,
	}
	nodeconfig.Record(&args).VisitAll(func(s *pflag.Flag) {
		s.Usage = shown[s.Name]
		s.Hidden = shown[s.Name] == ""
		s.DefValue = ""
		c.Flags().AddFlag(s)
	})
	nodeconfig.CompletePresets(c)
	return func() (*config.Config, error) {
		cfg, err := nodeconfig.Find(args)
		if err != nil {
			return nil, err
		}
		return nodeconfig.AsStarted(cfg)
	}
}

const ownerText = "`URL` of an external Postgres, with the same credentials as for smeshery node migrate"

func rowCounts(rows map[history.Kind]int) string {
	var parts []string
	for _, k := range []history.Kind{history.ATXs, history.Ballots, history.Blocks, history.Transactions} {
		parts = append(parts, fmt.Sprintf("%d %s", rows[k], k))
	}
	return strings.Replace(strings.Join(parts, ", "), string(history.ATXs), "ATXs", 1)
}

func snapshotDiscardCommand(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "discard [flags]", Short: "delete what an unfinished import has loaded",
		Long: "Deletes what an unfinished import has loaded, so that the node can start and sync. " +
			"It never deletes keys, signing records, or history from a finished import or a sync.",
	}
	settings := snapshotNode(c, ownerText)
	return command.WithRun(c, func(ctx context.Context) error {
		cfg, err := settings()
		if err != nil {
			return err
		}
		url, stop, err := database.ReachExisting(ctx, nodeconfig.OwnerURL(cfg), cfg.Main.DataFolder)
		if err != nil {
			return err
		}
		defer stop()
		b := progress.NewBar(ui)
		err = snapshot.Discard(ctx, url, showSteps(b))
		b.Close()
		if err != nil {
			return err
		}
		fmt.Fprintln(ui.Stdout, "the unfinished import was discarded")
		return nil
	})
}

// showSteps returns a function that shows the steps of an import or an export in a bar.
func showSteps(b *progress.Bar) snapshot.Progress {
	return func(step string, done, total int64) {
		switch step {
		case snapshot.Downloading, snapshot.Decompressing, snapshot.Compressing, snapshot.Hashing:
			b.Show(step, done, total, 1) // these steps count bytes
		default:
			b.Show(step, done, total, 0)
		}
	}
}
