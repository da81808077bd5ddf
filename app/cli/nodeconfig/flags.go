package nodeconfig

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
)

// Resolver returns the settings for the flags of a command.
type Resolver func(args []string) (*config.Config, error)

// ResolveFrom returns a resolver that adds the environment and the flags to in.
func ResolveFrom(in config.Input) Resolver {
	return func(args []string) (*config.Config, error) {
		in.Optional = true
		in.Environ = append(in.Environ, os.Environ()...)
		in.Args = args
		cfg, _, err := config.Resolve(in)
		if err != nil {
			return nil, command.Usage(err)
		}
		return cfg, nil
	}
}

// Command returns a command that accepts all settings of a node as flags. Its help has the defaults of preset.
func Command(
	ui *terminal.UI, use, summary, text, preset string, resolve Resolver,
	run func(context.Context, *config.Config) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	var args []string
	c.Flags().AddFlagSet(Record(&args))
	c.Flag("config").Usage = "this node's config `FILE`: JSON, YAML or TOML"
	c.Flag("network").Usage = NetworkText
	Show(c.Flags(), preset, "preset", "data-dir")
	all := c.Flags().Bool("help-all", false, "list the flags of all settings")
	CompletePresets(c)
	for name, values := range map[string][]string{
		"target": node.Services(), "log-level": {"debug", "info", "warn", "error"},
		"log-encoder": {"console", "json"}, "private-api-auth": {"token", "mtls", "none"},
	} {
		command.Complete(c, name, values)
	}
	return command.WithRun(c, func(ctx context.Context) error {
		if *all {
			_, err := io.WriteString(ui.Stdout, settingsHelp(preset))
			return err
		}
		cfg, err := resolve(args)
		if err != nil {
			return err
		}
		return run(ctx, cfg)
	})
}

// Record returns the flags of all settings. Each one that is parsed is appended to args as --NAME=VALUE.
func Record(args *[]string) *pflag.FlagSet {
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

// CompletePresets lets shells complete the values of --preset.
func CompletePresets(c *cobra.Command) { command.Complete(c, "preset", config.Presets()) }

// Recorded returns the flags of Record that set has parsed, each as --NAME=VALUE.
func Recorded(set *pflag.FlagSet) (args []string) {
	set.Visit(func(f *pflag.Flag) {
		if r, ok := f.Value.(recorded); ok {
			args = slices.Clone(*r.args) // all flags share one list
		}
	})
	return args
}
