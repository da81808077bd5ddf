package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// formerNames has the present name of each command that had another name in release 0.2.0. Scripts, systemd units and
// manifests still use the former names. docs/operations/upgrading.md has the same table.
var formerNames = map[string]string{
	"certifier":               "run certifier",
	"certifier generate-keys": "config generate certifier-key",
	"gpu-worker":              "run gpu-worker",
	"gpu-worker certs":        "config generate gpu-certs",
	"k2pow":                   "run k2pow",
	"migrate":                 "node migrate",
	"nats-accounts":           "config generate nats-accounts",
	"nats-server":             "run nats-server",
	"node coinbase":           "reward set-coinbase",
	"node coinbases":          "reward summary",
	"node data":               "disk copies",
	"node disks":              "disk list",
	"node drain":              "disk drain",
	"node forecast":           "disk forecast",
	"node log-level":          "node set-log-level",
	"node start":              "node start-smeshing",
	"node status":             "status",
	"node stop":               "node stop-smeshing",
	"node work":               "worker tasks",
	"plan":                    "disk plan",
	"post-service":            "run post-service",
	"postcli":                 "post postcli",
	"replay":                  "network replay",
	"snapshot":                "node snapshot",
	"storage-worker":          "run storage-worker",
	"wait":                    "node wait",
}

// withPresentName replaces the former name in a command line. Only a person at a terminal is told the present name,
// because a script may compare all output.
func withPresentName(ui *terminal.UI, args []string) []string {
	if len(args) > 1 && args[0] == "help" {
		return append([]string{"help"}, withPresentName(ui, args[1:])...)
	}
	// Flags may stand before and between the words of a name, so cobra finds those words.
	found, rest, _ := formerTree().Find(args) // these commands accept all arguments
	former := strings.TrimPrefix(found.CommandPath(), "smeshery ")
	present, isFormer := formerNames[former]
	if !isFormer {
		return args
	}
	if ui.Live {
		fmt.Fprintf(ui.Stderr, "note: \"%s\" is now \"smeshery %s\"\n", former, present)
	}
	return append(strings.Fields(present), rest...)
}

// formerTree returns commands that have the former names, and do nothing.
func formerTree() *cobra.Command {
	root := emptyCommand("smeshery")
	for name := range formerNames {
		parent := root
		for word := range strings.FieldsSeq(name) {
			if subcommand(parent, word) == nil {
				parent.AddCommand(emptyCommand(word))
			}
			parent = subcommand(parent, word)
		}
	}
	return root
}

func emptyCommand(name string) *cobra.Command {
	c := &cobra.Command{Use: name, Args: cobra.ArbitraryArgs}
	c.InitDefaultHelpFlag() // cobra would take the word after an unknown --help for its value
	return c
}

// subcommand returns the command with a name directly below parent, or nil.
func subcommand(parent *cobra.Command, name string) *cobra.Command {
	all := parent.Commands()
	if i := slices.IndexFunc(all, func(c *cobra.Command) bool { return c.Name() == name }); i >= 0 {
		return all[i]
	}
	return nil
}
