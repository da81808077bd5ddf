package cli

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The columns of a help page, and those before the text of a flag or a command.
const (
	helpWidth  = 80
	helpIndent = 28
)

// examples has paragraphs of a comment and a command line. Each belongs to the first command of smeshery in it.
//
//go:embed examples.txt
var examples string

func helpPage(c *cobra.Command) string {
	usage := c.UseLine()
	end := ""
	if c.HasAvailableSubCommands() {
		usage, end = usage+" COMMAND", "\n"+c.CommandPath()+" COMMAND --help explains a command.\n"
	}
	page := reflow(cmp.Or(c.Long, sentence(c.Short))) + "\n" + hanging("Usage: ", usage)
	for _, g := range slices.Concat(c.Groups(), []*cobra.Group{{Title: "Commands:"}}) {
		var list string
		for _, sub := range c.Commands() {
			if sub.GroupID == g.ID && sub.IsAvailableCommand() {
				list += entry(" "+strings.TrimPrefix(sub.CommandPath(), c.Root().Name()), sub.Short)
			}
		}
		page += section(g.Title, list)
	}
	return page + section("Examples:", reflow(examplesOf(c))) +
		section("Flags:", flagsHelp(c.LocalFlags())+flagsHelp(c.InheritedFlags())) + end
}

// examplesOf returns the examples of a command. One that has none shows those of its first three subcommands.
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

// flagsHelp lists the flags that have a text. Shells complete the others too, unless they are hidden.
func flagsHelp(set *pflag.FlagSet) (list string) {
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Usage == "" || f.Name == "help" {
			return
		}
		one := pflag.NewFlagSet("", pflag.ContinueOnError)
		one.AddFlag(f)
		short, rest, _ := strings.Cut(one.FlagUsages(), "--")
		name, text, _ := strings.Cut(rest, "  ")
		list += entry(short+"--"+name, strings.TrimSuffix(text, " (default [])\n"))
	})
	return list
}

func section(title, body string) string {
	if body == "" {
		return ""
	}
	return "\n" + title + "\n" + body
}

func sentence(summary string) string {
	text := summary + "."
	return strings.ToUpper(text[:1]) + text[1:]
}

// entry returns a name with its text beside it, or below it if there is no room.
func entry(name, text string) string {
	indent := max(0, min(helpIndent, helpWidth-longestWord(text)))
	if len(name)+2 > indent {
		return name + "\n" + hanging(strings.Repeat(" ", indent), text)
	}
	return hanging(fmt.Sprintf("%-*s", indent, name), text)
}

// hanging wraps a text after a prefix, and indents its further lines as far.
func hanging(prefix, text string) string {
	return prefix + strings.Join(wrap(text, helpWidth-len(prefix)), "\n"+strings.Repeat(" ", len(prefix))) + "\n"
}

var prose = regexp.MustCompile(`(?m)(^\S.*\n)+`)

// reflow wraps the paragraphs of a text. Indented lines stay as they are.
func reflow(text string) string {
	text = strings.ReplaceAll(strings.Trim(text, "\n"), "\t", "  ") + "\n"
	return prose.ReplaceAllStringFunc(text, func(paragraph string) string { return hanging("", paragraph) })
}
