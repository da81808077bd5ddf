package command

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

var errOutput = errors.New("expected wide or json")

// JSONFlag adds --json to a command, and returns its value.
func JSONFlag(set *pflag.FlagSet) *bool { return set.Bool("json", false, "") }

// AddOutputFlags gives --output to all commands that have --json.
func AddOutputFlags(ui *terminal.UI, c *cobra.Command) {
	for _, sub := range c.Commands() {
		AddOutputFlags(ui, sub)
	}
	asJSON := c.Flags().Lookup("json")
	if asJSON == nil {
		return
	}
	asJSON.Hidden = true
	c.Flags().FuncP("output", "o", "output `format`: wide for all table columns, or json (same as --json)",
		func(format string) error {
			if format != "wide" && format != "json" {
				return errOutput
			}
			ui.Wide = format == "wide"
			return asJSON.Value.Set(strconv.FormatBool(!ui.Wide))
		})
	Complete(c, "output", []string{"wide", "json"})
}
