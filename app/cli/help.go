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
	if command.IsParent(c) {
		usage += " COMMAND"
	}
	end := ""
	if c.HasAvailableSubCommands() {
		end = "\n" + c.CommandPath() + " COMMAND --help explains a command.\n"
	}
	page := command.Reflow(cmp.Or(c.Long, command.Sentence(c.Short))) + "\n" + command.Hanging("Usage: ", usage)
	for _, g := range slices.Concat(c.Groups(), []*cobra.Group{{Title: "Commands:"}}) {
		var list string
		for _, sub := range c.Commands() {
			if sub.GroupID == g.ID && sub.IsAvailableCommand() {
				list += command.Entry(" "+strings.TrimPrefix(sub.CommandPath(), c.Root().DisplayName()), sub.Short)
			}
		}
		page += command.Section(g.Title, list)
	}
	return page + command.Section("Examples:", command.Reflow(examplesOf(c))) +
		command.Section("Flags:", command.FlagsHelp(c.LocalFlags())+command.FlagsHelp(c.InheritedFlags())) + end
}

// examplesOf returns the examples of a command. A command without any borrows one from each of its first subcommands.
func examplesOf(c *cobra.Command) string {
	const maxBorrowed = 3
	var own, borrowed []string
	var lastLender *cobra.Command
	for example := range strings.SplitSeq(strings.TrimSpace(examples), "\n\n") {
		owner := ownerOf(c.Root(), example)
		indented := "  " + strings.ReplaceAll(example, "\n", "\n  ")
		if owner == c {
			own = append(own, indented)
			continue
		}
		isNextSubcommand := owner != lastLender && strings.HasPrefix(owner.CommandPath(), c.CommandPath()+" ")
		if isNextSubcommand && !owner.Hidden && len(borrowed) < maxBorrowed {
			borrowed = append(borrowed, indented)
			lastLender = owner
		}
	}
	return cmp.Or(strings.Join(own, "\n\n"), strings.Join(borrowed, "\n\n"))
}

// ownerOf returns the first command of smeshery that an example runs. The first line of an example is a comment.
func ownerOf(root *cobra.Command, example string) *cobra.Command {
	_, script, _ := strings.Cut(example, "\n")
	_, args, _ := strings.Cut(script, "smeshery ")
	owner, _, _ := root.Find(strings.Fields(args))
	return owner
}
