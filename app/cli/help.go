package cli

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
)

// examples has paragraphs of a comment and a command line. Each belongs to the first command of smeshery in it.
//
//go:embed examples.txt
var examples string

func helpPage(c *cobra.Command) string {
	usage := c.UseLine()
	end := ""
	if c.HasAvailableSubCommands() {
		usage = usage + " COMMAND"
		end = "\n" + c.CommandPath() + " COMMAND --help explains a command.\n"
	}
	page := command.Reflow(cmp.Or(c.Long, command.Sentence(c.Short))) + "\n" + command.Hanging("Usage: ", usage)
	for _, g := range slices.Concat(c.Groups(), []*cobra.Group{{Title: "Commands:"}}) {
		var list string
		for _, sub := range c.Commands() {
			if sub.GroupID == g.ID && sub.IsAvailableCommand() {
				list += command.Entry(" "+strings.TrimPrefix(sub.CommandPath(), c.Root().Name()), sub.Short)
			}
		}
		page += command.Section(g.Title, list)
	}
	return page + command.Section("Examples:", command.Reflow(examplesOf(c))) +
		command.Section("Flags:", command.FlagsHelp(c.LocalFlags())+command.FlagsHelp(c.InheritedFlags())) + end
}

// examplesOf returns the examples of a command. One that has none shows the examples of its first three subcommands.
func examplesOf(c *cobra.Command) string {
	var own, below []string
	var last *cobra.Command
	for text := range strings.SplitSeq(strings.TrimSpace(examples), "\n\n") {
		_, commands, _ := strings.Cut(text, "\n")
		_, line, _ := strings.Cut(commands, "smeshery ")
		owner, _, _ := c.Root().Find(strings.Fields(line))
		text = "  " + strings.ReplaceAll(text, "\n", "\n  ")
		if owner == c {
			own = append(own, text)
		} else if owner != last && len(below) < 3 && strings.HasPrefix(owner.CommandPath(), c.CommandPath()+" ") {
			below = append(below, text)
			last = owner
		}
	}
	return cmp.Or(strings.Join(own, "\n\n"), strings.Join(below, "\n\n"))
}
