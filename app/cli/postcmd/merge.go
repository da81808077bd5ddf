package postcmd

import (
	"context"
	"fmt"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

func postMerge(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("merge --dir DIR OTHER...", "merge data initialized on several machines",
		"Merges the parts that several machines created with post init --from-file and --to-file. "+
			"It checks a sample of the labels, then copies the label files from the other directories to --dir. "+
			"If it is interrupted, run it again.")
	percent := f.set.Float64("percent", 0.2, "`percentage` of labels to check in each file")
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
			fmt.Fprintf(f.messages(ui), "%s: %s\n", from, english.Plural(added, "file", ""))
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
