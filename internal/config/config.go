package config

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Config is a resolved configuration.
type Config struct {
	Settings
	// set has the paths that the file, the environment or a flag set.
	set   map[string]bool
	notes []Note
}

// Note is a warning about a value that go-spacemesh accepts but reads as another one.
type Note struct{ Path, Text string }

func (n Note) String() string { return n.Path + ": " + n.Text }

// IsSet reports whether the file, the environment or a flag set a setting. It panics if
// there is no such setting.
func (c *Config) IsSet(path string) bool { return c.set[rowOf(path).path] }

// Notes returns the warnings about the file and the flags.
func (c *Config) Notes() []Note { return slices.Clone(c.notes) }

// Flat returns all settings by path, with the values that encode to their JSON.
func (c *Config) Flat() map[string]any {
	out := make(map[string]any)
	for _, l := range c.leaves() {
		if v, ok := l.value.Interface().(*Upgrade); ok && v != nil {
			out[l.path+".layer"], out[l.path+".size"] = v.Layer, v.Size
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

// Nested returns the content of a configuration file that resolves to c.
func (c *Config) Nested() map[string]any { return nest(encoded(c.Flat())) }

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
	return quoteLong(out).(map[string]any)
}

func quoteLong(v any) any {
	switch v := v.(type) {
	case json.Number:
		if n, err := strconv.ParseFloat(string(v), 64); err != nil || math.Abs(n) >= 1<<53 {
			return string(v)
		}
	case []any:
		for i := range v {
			v[i] = quoteLong(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = quoteLong(v[key])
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

// Change is a setting that differs between two configurations.
type Change struct {
	Path          string
	Before, After any
}

// Diff lists the settings that differ from another configuration, by path.
func (c *Config) Diff(from *Config) (out []Change) {
	before, after := from.Flat(), c.Flat()
	all := maps.Clone(before)
	maps.Copy(all, after)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		if !reflect.DeepEqual(before[path], after[path]) {
			out = append(out, Change{path, before[path], after[path]})
		}
	}
	return out
}
