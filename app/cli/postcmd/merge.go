package postcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

func postMerge(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("merge --dir DIR OTHER...", "join data that several machines made",
		"Copies the label files of other directories to --dir, after a check of some labels: parts that several\n"+
			"machines made with post init --from-file and --to-file. Run it again after an interruption.")
	percent := f.set.Float64("percent", 0.2, "`percentage` of the labels of each file to check")
	f.jsonFlag()
	return command.WithArgs(f.command, 1, command.Many, func(ctx context.Context, args []string) error {
		params, err := f.parse()
		if err != nil {
			return err
		}
		for _, dir := range append([]string{*f.dir}, args...) {
			if err := checkCost(dir, &params); err != nil {
				return err
			}
		}
		for _, from := range args {
			added, err := postdata.Merge(ctx, postdata.At(*f.dir), postdata.At(from), postdata.CheckConfig{
				Scrypt: params.Scrypt, Percent: *percent, Last: true,
			})
			fmt.Fprintf(f.messages(ui), "%s: %d files\n", from, added)
			if err != nil {
				return err
			}
		}
		if _, err = f.printInfo(ui, &params); err != nil {
			return err
		}
		return f.checkSurplus()
	})
}
