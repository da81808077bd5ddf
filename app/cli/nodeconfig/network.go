package nodeconfig

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/network"
)

// NetworkText is the help text of --network.
const NetworkText = "network config `FILE` or https URL"

// networkVariable names the network's file that belongs to a --config without --network. The chart's toolbox sets it.
const networkVariable = "SMESHERY_NETWORK"

// Files returns the flags --network and --config, as far as they are given.
func Files(set *pflag.FlagSet) (args []string) {
	shared := valueOf(set, "network")
	if own := valueOf(set, "config"); own != "" {
		args = append(args, "--config="+own)
		shared = cmp.Or(shared, os.Getenv(networkVariable))
	}
	if shared != "" || set.Changed("network") { // config.Resolve refuses an empty one
		args = append(args, "--network="+shared)
	}
	return args
}

func valueOf(set *pflag.FlagSet, name string) string {
	if f := set.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// NetworkFlag adds --network to a command that needs only the parameters of a network, and that has --preset.
func NetworkFlag(set *pflag.FlagSet) { set.String("network", "", NetworkText) }

// Params returns the parameters of --network, or without it those of --preset.
func Params(set *pflag.FlagSet) (network.Params, error) {
	preset := set.Lookup("preset")
	file := set.Lookup("network")
	if !file.Changed {
		params, err := network.Preset(preset.Value.String())
		if err != nil {
			return params, command.Usage(fmt.Errorf("--preset: %w", err))
		}
		return params, nil
	}
	in := config.Input{Optional: true, Args: []string{"--network", file.Value.String()}}
	if preset.Changed {
		in.Args = append(in.Args, "--preset", preset.Value.String())
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return network.Params{}, command.Usage(err)
	}
	params, err := cfg.Params()
	params.Name = cfg.NetworkName()
	return params, err
}
