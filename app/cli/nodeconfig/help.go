package nodeconfig

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/config"
)

// helpGroups are the headings of the flags in the help, with the prefixes of their settings. A
// setting belongs to the first one that matches.
var helpGroups = []struct {
	title    string
	prefixes []string
}{
	{"Node", []string{"preset", "main.data-folder", "main.db-", "recovery."}},
	{"Identities", []string{
		"smeshery.identities", "smeshing.smeshing-start", "smeshing.smeshing-coinbase", "smeshery.post-",
		"smeshery.remote-k2pow",
	}},
	{"PoST", []string{"smeshing.", "smeshery.disks", "smeshery.storage-", "smeshery.gpu-", "post.post-k3"}},
	{"PoET", []string{"main.poet-", "poet.", "smeshery.poet-"}},
	{"Peers", []string{"p2p.", "bootstrap.", "time."}},
	{"Console", []string{"smeshery.console-"}},
	{"APIs", []string{"api.", "smeshery.api-", "smeshery.private-api-", "smeshery.connections", "smeshery.request-"}},
	{"Logs and metrics", []string{"smeshery.log-", "logging.", "smeshery.metrics-", "main.metrics", "main.pprof-"}},
	{"Services and their servers", []string{"smeshery."}},
	{"Network parameters", []string{""}},
}

const helpEnd = `Each setting also has a config file key and an environment variable; some have no flag.
docs/reference/configuration.md describes all of them, smeshery config print shows their values, and smeshery
config check validates them. Other go-spacemesh flags are accepted but have no effect.`

// settingsHelp describes the flags of all settings that have an effect, with the defaults of a network.
func settingsHelp(network string) string {
	flags := config.Flags()
	listed := make(map[string]bool)
	var out strings.Builder
	fmt.Fprintf(&out, "The defaults are from the %s preset.\n", network)
	for _, group := range helpGroups {
		set := pflag.NewFlagSet("", pflag.ContinueOnError)
		for _, setting := range config.Table() {
			needsEntry := setting.Flag != "" && setting.Kind != config.Unused && !listed[setting.Path]
			if needsEntry && hasPrefix(setting.Path, group.prefixes) {
				set.AddFlag(helpFlag(setting, flags.Lookup(setting.Flag), network))
				listed[setting.Path] = true
			}
		}
		out.WriteString(command.Section(group.title+":", command.FlagsHelp(set)))
	}
	return out.String() + "\n" + command.Reflow(helpEnd)
}

// Show adds some flags of Record to the help page of their command.
func Show(set *pflag.FlagSet, network string, names ...string) {
	for _, s := range config.Table() {
		if name, _, _ := s.Names(); slices.Contains(names, name) {
			f := set.Lookup(name)
			shown := helpFlag(s, f, network)
			value := f.Value.(recorded)
			value.Value = shown.Value // Resolve validates it
			f.Value = value
			f.Usage = shown.Usage
			f.DefValue = ""
			f.Hidden = false
		}
	}
}

func hasPrefix(path string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(path, p) })
}

// helpFlag returns a flag that only describes a setting.
func helpFlag(s config.Setting, f *pflag.Flag, network string) *pflag.Flag {
	name, short, other := s.Names()
	usage := s.Help
	if other != "" {
		usage += "; also --" + other
	}
	if text := helpDefault(s.Default(network)); text != "" {
		usage += " (default " + text + ")"
	}
	names := map[string]string{
		"bool": "bool", "duration": "TIME", "string": "TEXT", "text": "TEXT", "stringSlice": "LIST",
	}
	value := placeholder(cmp.Or(names[f.Value.Type()], "N"))
	return &pflag.Flag{Name: name, Shorthand: short, Usage: usage, Value: value, NoOptDefVal: f.NoOptDefVal}
}

// helpDefault returns a default as a flag has it; empty if it is none.
func helpDefault(cell string) string {
	var list []string
	if json.Unmarshal([]byte(cell), &list) == nil {
		cell = strings.Join(list, ",")
	}
	cell = strings.Trim(cell, `"`)
	switch {
	case cell == "false", cell == "{}", strings.HasPrefix(cell, "0001-01-01"):
		return ""
	case len(cell) > 50:
		return "from the preset"
	}
	return cell
}

// placeholder is the value of a flag in the help.
type placeholder string

func (placeholder) Set(string) error { return nil }
func (placeholder) String() string   { return "" }
func (p placeholder) Type() string   { return string(p) }
