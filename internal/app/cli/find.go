package cli

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/app/node/datadir"
)

// packageDir is the data directory of the Debian package's service.
const packageDir = "/var/lib/smeshery"

const (
	dataDirText    = "data `directory` of the node; default is the only one in the usual places"
	configFileText = "configuration `file` of the node, or its https URL"
)

// dataDirFlag adds the flags that findDataDir reads, and returns the value of --data-dir.
func dataDirFlag(set *pflag.FlagSet) *string {
	set.StringP("config", "c", "", configFileText)
	return set.StringP("data-dir", "d", "", dataDirText)
}

// findDataDir sets an empty --data-dir to the directory of findNode.
func findDataDir(set *pflag.FlagSet) error {
	dir := set.Lookup("data-dir").Value
	if dir.String() != "" {
		return nil
	}
	if set.Changed("data-dir") { // an unset variable must not select another node
		return usagef("--data-dir is empty")
	}
	var args []string
	for _, name := range []string{"config", "preset"} {
		if set.Changed(name) {
			args = append(args, "--"+name, set.Lookup(name).Value.String())
		}
	}
	cfg, err := findNode(args)
	if err != nil {
		return err
	}
	return dir.Set(cfg.Main.DataFolder)
}

// findNode returns the settings that smeshery run has with these flags. If nothing names a node or a network, the data
// directory is the only one that exists in the usual places. It never chooses among several, not even one that runs.
func findNode(args []string) (*config.Config, error) {
	cfg, _, err := config.Resolve(config.Input{Optional: true, Environ: os.Environ(), Args: args})
	if err != nil {
		return nil, errUsage{err}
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
