package postcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

func postReset(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("reset --dir DIR [--yes]", "delete labels and metadata",
		"Deletes labels and metadata after a confirmation, and leaves other files alone. "+
			"The command refuses to run while a proof or an initialization is using the directory. "+
			"It also refuses to delete data on a node's disk, which may be the only copy even if it looks like a "+
			`duplicate. Use "smeshery disk prune" for that.`)
	yes := f.yesFlag("deleting")
	return f.withParams(func(context.Context, post.Params) error {
		excess, err := postdata.Beyond(postdata.At(*f.dir), post.Layout{})
		if err != nil {
			return err
		}
		what := fmt.Sprintf("%s and %s in %s", excessText(excess), post.MetadataFile, *f.dir)
		switch meta, err := f.metadata(); {
		case meta != nil:
			what += fmt.Sprintf(": the %s of identity %s", english.Plural(int(meta.NumUnits), "unit", ""), meta.NodeID)
		case err == nil && excess.Bytes == 0:
			fmt.Fprintf(ui.Stdout, "%s has no PoST data\n", *f.dir)
			return nil
		}
		if err := refuseManaged(*f.dir); err != nil {
			return err
		}
		if err := ui.Confirm(*yes, "This deletes "+what+"."); err != nil {
			return err
		}
		if err := postdata.Reset(postdata.At(*f.dir), excess.Bytes); err != nil {
			return err
		}
		fmt.Fprintf(ui.Stdout, "deleted %s\n", what)
		return nil
	})
}

var errManaged = errors.New(`a node may be using these labels, so nothing was deleted; "smeshery disk prune" deletes ` +
	"a copy after verifying that it is not needed")

// refuseManaged fails for a directory in the inventory of a node. It does not ask the node, which may not run, and
// whose other copy may only be claimed by a worker, or be a second path to these files.
func refuseManaged(dir string) error {
	mark, err := postdata.ManagedBy(dir)
	if err == nil && mark != "" {
		return fmt.Errorf("%s belongs to a node, as %s shows: %w", dir, mark, errManaged)
	}
	return err
}

func excessText(x postdata.Excess) string {
	switch size := humanize.IBytes(x.Bytes); len(x.Files) {
	case 0:
		return "no labels"
	case 1:
		return fmt.Sprintf("%s of labels (in %s)", size, x.Files[0])
	default:
		return fmt.Sprintf("%s of labels (in %d files, %s to %s)", size, len(x.Files), x.Files[0],
			x.Files[len(x.Files)-1])
	}
}
