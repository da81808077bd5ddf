package config

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// networkSettings are the settings and sections that must be the same on all nodes of a
// network.
var networkSettings = []string{
	"preset", "genesis.", "hare3.", "hare4.", "hare-eligibility.", "beacon.", "certificate.committee-size", "post.",
	"poet.cycle-gap", "poet.phase-shift", "smeshing.smeshing-opts.smeshing-opts-scrypt.",
	"main.layer-duration", "main.layers-per-epoch", "main.layer-average-size", "main.tick-size", "main.atx-versions", "main.block-gas-limit",
	"main.network-hrp", "main.txs-per-proposal",
	"tortoise.tortoise-hdist", "tortoise.tortoise-zdist", "tortoise.tortoise-window-size", "tortoise.tortoise-delay-layers",
	"tortoise.historicalwindowsize", "tortoise.minimalactivesetweight",
}

// sticky are settings that a data directory retains until they are set again.
var sticky = []string{
	"smeshery.post-init-keys", "smeshing.smeshing-coinbase", "smeshing.smeshing-start", "main.standalone", "main.poet-servers", "main.atx-grade-delay",
	"poet.grace-period", "poet.positioning-atx-selection-timeout", "poet.poet-request-timeout",
}

func isNetworkSetting(path string) bool {
	return slices.ContainsFunc(networkSettings, func(p string) bool {
		return path == p || strings.HasSuffix(p, ".") && strings.HasPrefix(path, p)
	})
}

// SaveNetwork returns a configuration file with the settings of the network, for
// LoadNetwork, so that the next start needs no flags.
func (c *Config) SaveNetwork() ([]byte, error) { return c.marshal(false) }

// Export returns a configuration file with the settings of the network and all others that
// were set, for another process.
func (c *Config) Export() ([]byte, error) { return c.marshal(true) }

func (c *Config) marshal(all bool) ([]byte, error) {
	flat := make(map[string]any)
	for path, v := range c.Flat() {
		if isNetworkSetting(path) || slices.Contains(sticky, path) || all && c.set[path] {
			flat[path] = v
		}
	}
	raw, err := json.MarshalIndent(nest(encoded(flat)), "", "  ")
	return append(raw, '\n'), err
}

// LoadNetwork returns c with the network's settings from a file of SaveNetwork. It returns
// Problems if c has set any of them to another value.
func (c *Config) LoadNetwork(raw []byte) (*Config, error) {
	v, err := parse(raw, "")
	if err != nil {
		return nil, err
	}
	saved := Config{set: make(map[string]bool)} // without defaults
	if err := saved.read(v.AllSettings()); err != nil {
		return nil, err
	}
	out := *c
	var found Problems
	now := out.leaves()
	for i, was := range saved.leaves() {
		path, network := was.path, isNetworkSetting(was.path)
		if !network && (!slices.Contains(sticky, path) || !saved.set[path]) {
			continue // a setting of the node, or newer than the directory
		}
		if here, there := display(now[i].value), display(was.value); network && c.set[path] && here != there {
			found = append(found, Problem{path, fmt.Sprintf("%s, but the network of the data directory has %s; leave it out, or use another --data-dir", here, there)})
		}
		if network || !c.set[path] {
			now[i].value.Set(was.value)
		}
	}
	if len(found) > 0 {
		return nil, found
	}
	return &out, nil
}

// display returns a value as JSON, with null for empty lists and maps.
func display(v reflect.Value) string {
	raw, err := json.Marshal(jsonValue(v.Interface()))
	if err != nil {
		panic(err) // not possible for settings
	}
	if text := string(raw); text != "{}" && text != "[]" {
		return text
	}
	return "null"
}
