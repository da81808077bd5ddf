package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/version"
)

func versionCommand(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "version", Short: "print the version", Long: "Prints the release and the commit that it was built from.",
	}
	asJSON := command.JSONFlag(c.Flags())
	return command.WithRun(c, func(context.Context) error {
		if *asJSON {
			build := version.Get()
			return ui.PrintJSON(terminal.Object{"version": build.Version, "commit": build.Commit})
		}
		fmt.Fprint(ui.Stdout, versionText())
		return nil
	})
}

func versionText() string {
	build := version.Get()
	return fmt.Sprintf("smeshery %s\ncommit %s\n", build.Version, build.Commit)
}
