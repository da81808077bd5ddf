package cli

import (
	"cmp"
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/app/node"
	"github.com/smeshery/smeshery/pkg/network"
)

// configured returns a command that accepts all settings of a node as flags. It adds the
// environment and the arguments to in.
func (e *env) configured(
	use, summary, text string, in config.Input, run func(context.Context, *config.Config) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	preset := cmp.Or(in.Preset, network.MainnetName)
	c.Flags().AddFlagSet(recordSettings(&in.Args))
	c.Flag("config").Usage = "`FILE` with settings, as JSON, YAML or TOML; or the https URL of a network's file"
	showSettings(c.Flags(), preset, "preset", "data-dir")
	all := c.Flags().Bool("help-all", false, "list the flags of all settings")
	completePresets(c)
	for name, values := range map[string][]string{
		"target": node.Services(), "log-level": {"debug", "info", "warn", "error"},
		"log-encoder": {"console", "json"}, "private-api-auth": {"token", "mtls", "none"},
	} {
		complete(c, name, values)
	}
	return withRun(c, func(ctx context.Context) error {
		if *all {
			_, err := io.WriteString(e.stdout, settingsHelp(preset))
			return err
		}
		in.Optional, in.Environ = true, os.Environ()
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
	return r.Value.Set(text)
}

func completePresets(c *cobra.Command) { complete(c, "preset", config.Presets()) }

// complete sets the values that shells complete for a flag.
func complete(c *cobra.Command, flag string, values []string) {
	if err := c.RegisterFlagCompletionFunc(flag,
		cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err) // unknown flag
	}
}
