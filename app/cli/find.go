package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
)

// packageDir is the data directory of the Debian package's service. Tests replace it.
var packageDir = "/var/lib/smeshery"

const (
	dataDirText    = "data `directory` of the node; default is the only one in the usual places"
	configFileText = "configuration `file` of the node, or its https URL"
)

// dataDirFlag adds the flags that findDataDir reads, and returns the value of --data-dir.
func dataDirFlag(set *pflag.FlagSet) *string {
	set.StringP("config", "c", "", configFileText)
	return set.StringP("data-dir", "d", "", dataDirText)
}

// findDataDir sets an empty --data-dir to the directory of findNode. It refuses a directory of another network than
// that of --config or --preset.
func findDataDir(set *pflag.FlagSet) error {
	var args []string
	set.Visit(func(f *pflag.Flag) {
		if r, ok := f.Value.(recorded); ok {
			args = slices.Clone(*r.args)
		}
	})
	if set.Changed("config") {
		args = append(args, "--config", set.Lookup("config").Value.String())
	}
	dir, named := set.Lookup("data-dir").Value, set.Changed("config") || set.Changed("preset")
	switch {
	case dir.String() != "" && !named:
		return nil
	case dir.String() != "":
		args = append(args, "--data-dir", dir.String())
	case set.Changed("data-dir"): // an unset variable must not select another node
		return usagef("--data-dir is empty")
	}
	cfg, err := findNode(args)
	if err != nil {
		return err
	}
	if named {
		if _, err := asStarted(cfg); err != nil {
			return fmt.Errorf("%s: %w", cfg.Main.DataFolder, err)
		}
	}
	return dir.Set(cmp.Or(dir.String(), cfg.Main.DataFolder))
}

// findNode returns the settings that smeshery run has with these flags. If nothing names a node or a network, the data
// directory is the only one that exists in the usual places. It never chooses among several, not even one that runs.
func findNode(args []string) (*config.Config, error) {
	cfg, err := resolveFrom(config.Input{})(args)
	if err != nil {
		return nil, err
	}
	if cfg.IsSet("main.data-folder") || cfg.NamesNetwork() || ownerURL(cfg) != "" {
		return cfg, nil
	}
	usual := append(config.DefaultDirs(), packageDir)
	switch found := slices.DeleteFunc(usual, func(dir string) bool { return !datadir.Exists(dir) }); len(found) {
	case 0:
		return cfg, nil
	case 1:
		return findNode(append(slices.Clone(args), "--data-dir", found[0]))
	default:
		return nil, usagef("there are nodes in %s; name one with --data-dir", strings.Join(found, " and "))
	}
}
