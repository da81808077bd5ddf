package cli

import (
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
)

// resolver returns the settings for the flags of a command.
type resolver func(args []string) (*config.Config, error)

// resolveFrom returns a resolver that adds the environment and the flags to in.
func resolveFrom(in config.Input) resolver {
	return func(args []string) (*config.Config, error) {
		in.Optional, in.Environ, in.Args = true, append(in.Environ, os.Environ()...), args
		cfg, _, err := config.Resolve(in)
		if err != nil {
			return nil, errUsage{err}
		}
		return cfg, nil
	}
}

// configured returns a command that accepts all settings of a node as flags. Its help has the defaults of preset.
func (e *env) configured(
	use, summary, text, preset string, resolve resolver, run func(context.Context, *config.Config) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	var args []string
	c.Flags().AddFlagSet(recordSettings(&args))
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
		cfg, err := resolve(args)
		if err != nil {
			return err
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
