package config

import (
	"bytes"
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"
)

// Config is a resolved configuration.
type Config struct {
	Settings
	// AllowMissingFiles makes Check accept files that do not exist, for settings that are meant for another machine.
	AllowMissingFiles bool

	in Input
	// named is the preset that a flag, a variable or the file names; may be empty.
	named string
	// preset has the defaults of the network.
	preset Settings
	// set has the paths that the file, the environment or a flag set.
	set map[string]bool
	// sources has the flag, the variable or the file that has set each of those paths last.
	sources map[string]string
	// hasFile is set if a file has any setting.
	hasFile bool
	// networkCopy is the file that was read instead of the URL of the network; may be empty.
	networkCopy string
	// listenInstead has the addresses of --listen, if the only other ones are those of the preset.
	listenInstead []string
	// unknown are variables that name no setting: they belong to another program, or have a typo. The settings of a
	// later go-spacemesh are among them.
	unknown []string
	// inexact are numbers that go-spacemesh accepts, but reads as other ones.
	inexact Problems
	notes   []Problem
}

// IsSet reports whether the file, the environment or a flag set a setting. It panics if
// there is no such setting.
func (c *Config) IsSet(path string) bool { return c.set[setting(path).Path] }

// Source returns the flag, the environment variable or the file that has set a setting; empty if none has. It panics
// if there is no such setting.
func (c *Config) Source(path string) string { return c.sources[setting(path).Path] }

// NamesNetwork reports whether someone has chosen the network, which is mainnet otherwise.
func (c *Config) NamesNetwork() bool {
	return c.named != "" || c.hasFile || c.set["genesis.genesis-time"] || c.Main.Standalone
}

// Notes returns remarks about valid settings, such as those that have no effect.
func (c *Config) Notes() []string {
	var out []string
	for _, n := range c.notes {
		out = append(out, n.Path+": "+n.Text)
	}
	for _, l := range c.leaves() {
		changesSchedule := setting(l.path).Kind == Scheduled && c.differsFromDefault(l)
		if changesSchedule && c.isPresetNetwork(&c.Settings) {
			out = append(out, l.path+" overrides the network's schedule in this release")
		}
	}
	for _, path := range c.Ignored() {
		if path != MinSyncPeersPath { // each file of a network has it for go-spacemesh, so no operator has set it
			out = append(out, path+" has no effect")
		}
	}
	return out
}

// isPresetNetwork reports whether settings describe the very network of the preset, and not a private one
// that is based on it.
func (c *Config) isPresetNetwork(s *Settings) bool {
	return !c.preset.Genesis.Time.IsZero() && c.preset.genesis().ID() == s.genesis().ID()
}

// Export returns a configuration file with all settings that are not Unused. It resolves to the
// same configuration.
func (c *Config) Export() ([]byte, error) { return c.file(hasEffect) }

func hasEffect(l leaf) bool { return setting(l.path).Kind != Unused }

// file returns a configuration file with some of the settings.
func (s *Settings) file(include func(leaf) bool) ([]byte, error) {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	err := enc.Encode(s.nested(include))
	return out.Bytes(), err
}

func (s *Settings) nested(include func(leaf) bool) map[string]any {
	return nest(encoded(s.flat(include)))
}

// flat returns some of the settings by path, with the values that encode to their JSON.
func (s *Settings) flat(include func(leaf) bool) map[string]any {
	out := make(map[string]any)
	for _, l := range s.leaves() {
		if !include(l) {
			continue
		}
		if v, ok := l.value.Interface().(*Upgrade); ok && v != nil {
			out[l.path+".layer"] = v.Layer
			out[l.path+".size"] = v.Size
			continue
		}
		out[l.path] = jsonValue(l.value.Interface())
	}
	return out
}

// jsonValue returns a value that encodes to the JSON of configuration files.
func jsonValue(v any) any {
	if d, ok := v.(time.Duration); ok {
		return d.String()
	}
	return v
}

// encoded returns the values as plain JSON values. Numbers of 2^53 or more become strings,
// because files are read with floats.
func encoded(flat map[string]any) map[string]any {
	raw, err := json.Marshal(flat)
	if err != nil {
		panic(err) // not possible for settings
	}
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var out map[string]any
	if err := d.Decode(&out); err != nil {
		panic(err)
	}
	return quoteLargeNumbers(out).(map[string]any)
}

// quoteLargeNumbers turns each number that a float64 may not hold exactly into a string, at any depth of a JSON value.
func quoteLargeNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		if n, err := strconv.ParseFloat(string(v), 64); err != nil || math.Abs(n) >= 1<<53 {
			return string(v)
		}
	case []any:
		for i := range v {
			v[i] = quoteLargeNumbers(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = quoteLargeNumbers(v[key])
		}
	}
	return v
}

func nest(flat map[string]any) map[string]any {
	root := make(map[string]any)
	for path, v := range flat {
		at := root
		parts := strings.Split(path, ".")
		for _, part := range parts[:len(parts)-1] {
			if at[part] == nil {
				at[part] = make(map[string]any)
			}
			at = at[part].(map[string]any)
		}
		at[parts[len(parts)-1]] = v
	}
	return root
}

// Change is a setting that differs from its default; the values are JSON.
type Change struct{ Path, Default, Value string }

// Changes lists the settings that have an effect and differ from the defaults of the network.
func (c *Config) Changes() ([]Change, error) {
	base, _, err := Resolve(Input{Preset: c.Preset, Optional: true, Place: c.in.Place})
	if err != nil {
		return nil, err
	}
	var out []Change
	for _, l := range c.leaves() {
		if before, after := base.leaf(l.path).String(), l.String(); hasEffect(l) && before != after {
			out = append(out, Change{l.path, before, after})
		}
	}
	return out, nil
}
