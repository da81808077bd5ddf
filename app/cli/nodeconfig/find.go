package nodeconfig

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
)

// PackageDir is the data directory of the Debian package's service. Tests replace it.
var PackageDir = "/var/lib/smeshery"

// The help texts of the flags that name a node.
const (
	DataDirText    = "the node's data `directory`; default is the only one in the default locations"
	ConfigFileText = "the node's config `file`"
)

// DataDirFlag adds the flags that FindDataDir reads, and returns the value of --data-dir.
func DataDirFlag(set *pflag.FlagSet) *string {
	NetworkFlag(set)
	set.StringP("config", "c", "", ConfigFileText)
	return set.StringP("data-dir", "d", "", DataDirText)
}

// FindDataDir sets an empty --data-dir to the directory of Find. It refuses a directory of another network than
// the network of --network, --config or --preset.
func FindDataDir(set *pflag.FlagSet) error {
	flag := set.Lookup("data-dir")
	givenDir := flag.Value.String()
	if givenDir == "" && flag.Changed { // an unset variable must not select another node
		return command.Usagef("--data-dir is empty")
	}
	namesNetwork := len(Files(set)) > 0 || set.Changed("preset")
	if givenDir != "" && !namesNetwork {
		return nil
	}
	args := append(Recorded(set), Files(set)...)
	if givenDir != "" {
		args = append(args, "--data-dir", givenDir)
	}
	cfg, err := Find(args)
	if err != nil {
		return err
	}
	if namesNetwork {
		if _, err := AsStarted(cfg); err != nil {
			return fmt.Errorf("%s: %w", cfg.Main.DataFolder, err)
		}
	}
	return flag.Value.Set(cmp.Or(givenDir, cfg.Main.DataFolder))
}

// Find returns the settings that smeshery run has with these flags. If nothing names a node or a network, the data
// directory is the only one that exists in the usual places. It never chooses among several, not even one that runs.
func Find(args []string) (*config.Config, error) {
	cfg, err := ResolveFrom(config.Input{})(args)
	if err != nil {
		return nil, err
	}
	isNamed := cfg.IsSet("main.data-folder") || cfg.NamesNetwork() || OwnerURL(cfg) != ""
	if isNamed {
		return cfg, nil
	}
	usual := append(config.DefaultDirs(), PackageDir)
	switch found := slices.DeleteFunc(usual, func(dir string) bool { return !datadir.Exists(dir) }); len(found) {
	case 0:
		return cfg, nil
	case 1:
		return Find(append(slices.Clone(args), "--data-dir", found[0]))
	default:
		return nil, command.Usagef("there are nodes in %s; select one with --data-dir", strings.Join(found, " and "))
	}
}

// FileIn finds the configuration in a node's data directory; empty if it has none.
func FileIn(dir string) (string, error) {
	found, err := filepath.Glob(filepath.Join(dir, "*config*.json"))
	if err != nil || len(found) == 0 {
		return "", err
	}
	if usual := filepath.Join(dir, "config.json"); len(found) > 1 {
		if !slices.Contains(found, usual) {
			return "", command.Usagef(
				"there are several config files next to the database; select one with --config: %s",
				strings.Join(found, ", "))
		}
		return usual, nil
	}
	return found[0], nil
}
