package cli

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/config"
)

// withRunCommand returns the arguments with the command run before them if they are a command line of go-spacemesh:
// settings of a node, and no command. As in that program, they must name a file or a preset (spec 09 §11.1), so that
// "smeshery -d DIR" with a forgotten command starts nothing.
func withRunCommand(root *cobra.Command, args []string) ([]string, error) {
	if len(args) == 0 || !strings.HasPrefix(args[0], "-") {
		return args, nil
	}
	line := scanNodeFlags(args)
	switch {
	case !line.hasSettings:
		return args, nil
	case len(line.words) > 0 && isCommand(root, line.words[0]):
		return args, nil
	case len(line.words) > 0:
		return nil, command.Unknown(root, line.words[0])
	case line.namesNetwork, line.cannotStart:
		return append([]string{"run"}, args...), nil
	}
	return nil, command.Usagef("the command is missing; to start a node, use smeshery run, " +
		"or add --network FILE, --config FILE or --preset NAME")
}

// nodeFlags describes a command line that was read with the flags of a node.
type nodeFlags struct {
	// words are the arguments that are neither flags nor their values.
	words        []string
	hasSettings  bool
	namesNetwork bool
	// cannotStart is set if run would only print its help, or report that a value is missing.
	cannotStart bool
}

// scanNodeFlags does not leave this to cobra, which does not know which of these flags have a value. Cobra would take
// the last word of "--metrics --preset testnet" for the command testnet.
func scanNodeFlags(args []string) (line nodeFlags) {
	set := config.Flags()
	set.SetOutput(io.Discard)
	set.ParseErrorsAllowlist.UnknownFlags = true // the command reports them
	set.BoolP("help", "h", false, "")
	set.Bool("help-all", false, "")
	err := set.ParseAll(args, func(flag *pflag.Flag, value string) error {
		switch flag.Name {
		case "help", "help-all":
			line.cannotStart = true
			return nil
		case "network", "config", "preset":
			line.namesNetwork = line.namesNetwork || value != ""
		}
		line.hasSettings = true
		return nil
	})
	if err != nil {
		line.hasSettings = true
		line.cannotStart = true
	}
	line.words = set.Args()
	return line
}

func isCommand(root *cobra.Command, word string) bool {
	return slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return c.Name() == word })
}
