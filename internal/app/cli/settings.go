package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/app/node"
)

// configured returns a command that accepts all settings of a node as flags. It adds the
// environment and the arguments to in.
func (e *env) configured(
	use, summary string, help func() string, in config.Input, run func(context.Context, *config.Config) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary}
	c.SetHelpFunc(func(*cobra.Command, []string) { fmt.Fprint(e.stdout, help()) })
	c.Flags().AddFlagSet(config.Flags())
	completePresets(c)
	for name, values := range map[string][]string{
		"target": node.Services(), "log-level": {"debug", "info", "warn", "error"},
		"log-encoder": {"console", "json"}, "private-api-auth": {"token", "mtls", "none"},
	} {
		complete(c, name, values)
	}
	return withRun(c, func(ctx context.Context) error {
		in.Optional, in.Environ, in.Args = true, os.Environ(), e.args
		cfg, _, err := config.Resolve(in)
		if err != nil {
			return errUsage{err}
		}
		return run(ctx, cfg)
	})
}

// recordSettings returns the flags of all settings. Each one that is parsed is appended to args as --NAME=VALUE.
func recordSettings(args *[]string) *pflag.FlagSet {
	set := config.Flags()
	set.VisitAll(func(f *pflag.Flag) {
		r := recorded{Value: f.Value, name: f.Name, args: args}
		if f.Name == "post-dir" { // identity import has another flag of that name
			r.name = "smeshing-opts-datadir"
		}
		f.Value = r
	})
	return set
}

type recorded struct {
	pflag.Value
	name string
	args *[]string
}

// Set implements pflag.Value.
func (r recorded) Set(text string) error {
	*r.args = append(*r.args, "--"+r.name+"="+text)
	return nil
}

func completePresets(c *cobra.Command, more ...string) {
	complete(c, "preset", slices.Concat(config.Presets(), more))
}

// complete sets the values that shells complete for a flag.
func complete(c *cobra.Command, flag string, values []string) {
	if err := c.RegisterFlagCompletionFunc(flag,
		cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err) // unknown flag
	}
}
