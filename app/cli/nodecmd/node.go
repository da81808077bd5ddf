package nodecmd

import (
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// New returns the command node.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "node", "manage a node and its database",
		"Manages a node as a whole. \"smeshery run\" starts a node, and \"smeshery status\" shows its state.",
		append(nodeActions(ui), nodeAudit(ui), nodeSchedules(ui), supportBundle(ui))...)
}
