package runcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const foreignText = `%s is the data directory of a go-spacemesh node. Nothing was changed.

Its keys must not be used without their signing records: the network permanently
cancels an identity that signs twice. Stop that node for good, and import its identities into
a new data directory, at any other path:

  %s
`

// refuseGoSpacemesh returns an error with the commands that import the directory, if a node would take its keys.
func refuseGoSpacemesh(cfg *config.Config, given []string) error {
	old := datadir.GoSpacemesh(cfg.Main.DataFolder)
	if old == "" {
		return nil
	}
	dir := []string{"--data-dir", old + "-smeshery"}
	flags := networkFlags(old, cfg, given)
	commands := []string{commandLine([]string{"node", "migrate"}, dir)}
	imported := withoutFlag(flags, "database")
	if url := cfg.Smeshery.Database; url != "" { // its owner has migrated it
		commands = nil
		imported = append(imported, "--database="+store.WithUser(url, store.WriterRole(contract.ActivationService)))
	}
	commands = append(commands,
		commandLine([]string{"identity", "import", old}, dir, imported),
		commandLine([]string{"run"}, dir, flags))
	text := fmt.Sprintf(foreignText, old, strings.Join(commands, "\n  "))
	if slices.Contains(flags, unknownConfig) {
		text += "\nFILE is that node's config file, which is needed because its network is not a public one.\n"
	}
	return errors.New(text + "\nSee docs/operations/importing.md.")
}

const unknownConfig = "--config=FILE"

// networkFlags returns the flags of the refused command if they describe the network of the old directory, and
// otherwise those that do.
func networkFlags(old string, cfg *config.Config, given []string) []string {
	genesis, err := node.ReadGenesis(old)
	fits := func(cfg *config.Config) bool {
		params, invalid := cfg.Params()
		return invalid == nil && params.Genesis.ID() == genesis.ID()
	}
	if err != nil || fits(cfg) { // the import reports err
		return withoutFlag(withoutFlag(given, "data-dir"), "data-folder")
	}
	for _, name := range config.Presets() {
		if preset, _, err := config.Resolve(config.Input{Preset: name, Optional: true}); err == nil && fits(preset) {
			return []string{"--preset=" + name}
		}
	}
	return []string{unknownConfig}
}

func withoutFlag(flags []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(flags), func(f string) bool { return strings.HasPrefix(f, "--"+name+"=") })
}

// commandLine returns a command of smeshery for a shell.
func commandLine(parts ...[]string) string {
	return "smeshery " + shell.Command(slices.Concat(parts...)...)
}
