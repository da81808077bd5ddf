package postcmd

import (
	"context"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

func postReset(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("reset --dir DIR [--yes]", "delete labels and metadata",
		"Deletes labels and metadata, but no other files, after a confirmation. It refuses while a proof or an\n"+
			"initialization is using the directory.")
	yes := f.yesFlag("deleting")
	return f.withParams(func(context.Context, post.Params) error {
		excess, err := postdata.Beyond(postdata.At(*f.dir), post.Layout{})
		if err != nil {
			return err
		}
		what := fmt.Sprintf("%s and %s in %s", excessText(excess), post.MetadataFile, *f.dir)
		switch meta, err := f.metadata(); {
		case meta != nil:
			what += fmt.Sprintf(": the %d units of identity %s", meta.NumUnits, meta.NodeID)
		case err == nil && excess.Bytes == 0:
			fmt.Fprintf(ui.Stdout, "%s has no PoST data\n", *f.dir)
			return nil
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
