package command

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// The columns of a help page, and those before the text of a flag or a command.
const (
	helpWidth  = 80
	helpIndent = 28
)

// FlagsHelp lists the flags that have a text. Shells complete the others too, unless they are hidden.
func FlagsHelp(set *pflag.FlagSet) (list string) {
	set.VisitAll(func(f *pflag.Flag) {
		isListed := !f.Hidden && f.Usage != "" && f.Name != "help"
		if !isListed {
			return
		}
		// pflag formats a set with only this flag, as "  -d, --name TYPE   text". That line is then cut into its parts.
		one := pflag.NewFlagSet("", pflag.ContinueOnError)
		one.AddFlag(f)
		short, rest, _ := strings.Cut(one.FlagUsages(), "--")
		name, text, _ := strings.Cut(rest, "  ")
		name = strings.TrimSuffix(name, "[=true|false]") // it would push the text of most switches to a second line
		list += Entry(short+"--"+name, strings.TrimSuffix(text, " (default [])\n"))
	})
	return list
}

// Section returns a body below its title, and nothing if the body is empty.
func Section(title, body string) string {
	if body == "" {
		return ""
	}
	return "\n" + title + "\n" + body
}

// Entry returns a name with its text beside it, or below it if there is no room.
func Entry(name, text string) string {
	indent := max(0, min(helpIndent, helpWidth-terminal.LongestWord(text)))
	if len(name)+2 > indent {
		return name + "\n" + Hanging(strings.Repeat(" ", indent), text)
	}
	return Hanging(fmt.Sprintf("%-*s", indent, name), text)
}

// Hanging wraps a text after a prefix, and indents its further lines as far.
func Hanging(prefix, text string) string {
	return prefix + strings.Join(terminal.Wrap(text, helpWidth-len(prefix)),
		"\n"+strings.Repeat(" ", len(prefix))) + "\n"
}

var prose = regexp.MustCompile(`(?m)(^\S.*\n)+`)

// Reflow wraps the paragraphs of a text. Indented lines stay as they are.
func Reflow(text string) string {
	text = strings.ReplaceAll(strings.Trim(text, "\n"), "\t", "  ") + "\n"
	return prose.ReplaceAllStringFunc(text, func(paragraph string) string { return Hanging("", paragraph) })
}
