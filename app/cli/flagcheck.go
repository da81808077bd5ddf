package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

// executeChecked runs the command that the arguments name, unless pflag would misread them.
func executeChecked(ctx context.Context, root *cobra.Command, args []string) (*cobra.Command, error) {
	c, rest, _ := root.Find(args) // running the command reports all other mistakes
	if err := checkFlags(c, rest); err != nil {
		return c, command.Usage(err)
	}
	root.SetArgs(args)
	return root.ExecuteContextC(ctx)
}

// checkFlags refuses a second --network or --config, which would replace the first, and an integer with a leading zero.
// It sets no flag.
func checkFlags(c *cobra.Command, args []string) error {
	c.InitDefaultHelpFlag()
	files := make(map[string]string)
	var refusal error
	_ = c.Flags().ParseAll(args, func(flag *pflag.Flag, value string) error {
		if first, isRepeated := files[flag.Name]; isRepeated && first != value {
			refusal = fmt.Errorf("--%s is given twice, as %q and as %q; give only one", flag.Name, first, value)
		}
		if flag.Name == "network" || flag.Name == "config" {
			files[flag.Name] = value
		}
		refusal = cmp.Or(refusal, literal.CheckFlag(flag.Name, flag.Value.Type(), value))
		return refusal
	})
	return refusal
}
