package nodecmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// New returns the command node.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "node", "inspect and change a running node",
		"Does what the console does, over the node's API. Actions are written to the audit.",
		slices.Concat(nodeQueries(ui), nodeActions(ui))...)
}
