package cli

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/postcmd"
)

// Arguments returns the arguments for Main. Under the name of one of Spacemesh's programs, this program
// runs the command that replaces it.
func Arguments(program string, args []string) []string {
	switch strings.TrimSuffix(filepath.Base(program), ".exe") {
	case postcmd.ServiceName, "service":
		return append([]string{"run", postcmd.ServiceName}, args...)
	case postcmd.PostcliName:
		return append([]string{"post", postcmd.PostcliName}, args...)
	}
	return args
}

// withTwoDashes translates a command line of postcli, whose long flags have one dash. The command post with flags in
// place of a subcommand becomes post postcli. The lines of all other commands are returned as they are.
func withTwoDashes(root *cobra.Command, args []string) []string {
	const commandWords = 2
	if len(args) < commandWords || args[0] != "post" {
		return args
	}
	args = slices.Clone(args)
	asksForHelp := args[1] == "-h" || args[1] == "--help"
	if lacksSubcommand := strings.HasPrefix(args[1], "-") && !asksForHelp; lacksSubcommand {
		args = slices.Insert(args, 1, postcmd.PostcliName)
	}
	if c, _, err := root.Find(args[:commandWords]); err == nil {
		addSecondDashes(c.Flags(), args[commandWords:])
	}
	return args
}

// addSecondDashes changes each long flag in args from -name to --name.
func addSecondDashes(flags *pflag.FlagSet, args []string) {
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		bare := strings.TrimLeft(args[i], "-")
		name, _, hasValue := strings.Cut(bare, "=")
		if !strings.HasPrefix(args[i], "-") || len(name) < 2 {
			continue
		}
		flag := flags.Lookup(name)
		if flag == nil && flags.ShorthandLookup(name[:1]) != nil {
			continue // a letter with its value, such as -ojson
		}
		args[i] = "--" + bare
		valueFollows := flag != nil && flag.NoOptDefVal == "" && !hasValue
		if valueFollows {
			i++ // the value may begin with a dash
		}
	}
}
