package config

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/network"
)

// Presets are the networks that a file or a flag can select. go-spacemesh has no name for the first.
func Presets() []string { return []string{network.MainnetName, "fastnet", "standalone", "testnet"} }

// Place describes a machine, for defaults that depend on it.
type Place struct {
	// Home, Temp and ExeDir are directories.
	Home, Temp, ExeDir string
	// Data is the directory for the data of the user's programs; empty is .local/share in Home.
	Data string
	// CPUs are the cores that the process may use.
	CPUs int
}

// machine describes the local machine.
func machine() *Place {
	home, _ := os.UserHomeDir()
	exe, _ := os.Executable()
	return &Place{
		Home: home, Data: userData(home), Temp: os.TempDir(), ExeDir: filepath.Dir(exe), CPUs: runtime.GOMAXPROCS(0),
	}
}

// variables returns what replaces the variables in the defaults of the table.
func (p *Place) variables() *strings.Replacer {
	return strings.NewReplacer(standaloneDir, p.dataDir(network.StandaloneName),
		"$HOME", p.Home, "$TMPDIR", p.Temp, "$EXEDIR", p.ExeDir,
		"$CPU/2", strconv.Itoa(max(1, p.CPUs/2)), "$CPU3/4", strconv.Itoa(max(1, p.CPUs*3/4)),
		"$CPU", strconv.Itoa(p.CPUs))
}

// defaults returns the settings that a table has for a network on a machine.
func defaults(rows []Setting, network string, p *Place) (s Settings, err error) {
	if !slices.Contains(columns, network) {
		return s, fmt.Errorf("unknown network %q; expected one of %s", network, strings.Join(columns[1:], ", "))
	}
	variables := p.variables()
	flat := make(map[string]any)
	for _, row := range rows {
		var v any
		if err := json.Unmarshal([]byte(row.Default(network)), &v); err != nil {
			return s, fmt.Errorf("settings.tsv: %s: %w", row.Path, err)
		}
		if text, ok := v.(string); ok {
			v = variables.Replace(text)
		}
		if v != nil {
			flat[row.Path] = v
		}
	}
	_, err = decode(nest(flat), &s)
	return s, err
}

// Defaults returns the settings on which the settings of all networks are based.
func Defaults() *Settings {
	s, err := defaults(table(), columns[0], machine())
	if err != nil {
		panic(err) // the table is embedded
	}
	return &s
}

// Host returns the settings of the host of libp2p in a network.
func (s *Settings) Host(params network.Params) settings.Host {
	return settings.Host{
		Network: params, P2P: s.P2P, Peering: s.Smeshery.Peering, Requests: s.Fetch.Fetch, Time: s.Time.PeerSync,
	}
}

// DefaultDirs returns the data directories that nodes have without --data-dir.
func DefaultDirs() []string { return machine().defaultDirs() }

func (p *Place) defaultDirs() (dirs []string) {
	for _, name := range Presets() {
		dir := strings.Trim(setting("main.data-folder").Default(name), `"`)
		dirs = append(dirs, filepath.Clean(p.variables().Replace(dir)))
	}
	return unique(dirs)
}
