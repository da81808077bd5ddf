package cli

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/postcmd"
)

// Arguments returns the arguments for Main. Under the name of one of Spacemesh's programs, this program
// runs the command that replaces it.
func Arguments(program string, args []string) []string {
	switch strings.TrimSuffix(filepath.Base(program), ".exe") {
	case postcmd.ServiceName, "service":
		return append([]string{postcmd.ServiceName}, args...)
	case postcmd.PostcliName:
		return append([]string{postcmd.PostcliName}, args...)
	}
	return args
}

// withTwoDashes returns the arguments with a second dash before the flags of commands on PoST data
// that have one, as in postcli. The command post with flags is postcli.
func withTwoDashes(root *cobra.Command, args []string) []string {
	args = slices.Clone(args)
	if len(args) > 1 && args[0] == "post" && strings.HasPrefix(args[1], "-") && args[1] != "-h" && args[1] != "--help" {
		args[0] = postcmd.PostcliName
	}
	words := 1
	if len(args) > 1 && args[0] == "post" {
		words = 2
	} else if len(args) == 0 || args[0] != postcmd.PostcliName {
		return args
	}
	c, _, err := root.Find(args[:words])
	for i := words; err == nil && i < len(args) && args[i] != "--"; i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		flag := c.Flags().Lookup(name)
		if !strings.HasPrefix(args[i], "-") || len(name) < 2 ||
			flag == nil && c.Flags().ShorthandLookup(name[:1]) != nil {
			continue
		}
		args[i] = "--" + strings.TrimLeft(args[i], "-")
		if flag != nil && flag.NoOptDefVal == "" && !hasValue {
			i++ // its value may begin with a dash
		}
	}
	return args
}
