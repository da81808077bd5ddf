package config

import (
	_ "embed"
	"encoding"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/mitchellh/mapstructure"
)

//go:embed settings.tsv
var table string

// row is a row of the table.
type row struct {
	path string
	// flag is the name of the flag; empty if there is none.
	flag string
	// values are the defaults of each network, as JSON; "=" is that of the first column.
	values []string
}

// columns of the table after path and flag. "default" is the base of small networks, not a
// network.
var columns = []string{"default", "mainnet", "testnet", "fastnet", "standalone"}

var rows = sync.OnceValue(func() (out []row) {
	for line := range strings.Lines(table) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		out = append(out, row{cells[0], cells[1], cells[2:]})
	}
	return out[1:]
})

// rowOf returns a setting's row. It panics if there is none.
func rowOf(path string) *row {
	i := slices.IndexFunc(rows(), func(r row) bool { return r.path == path })
	if i < 0 {
		panic("unknown setting " + path)
	}
	return &rows()[i]
}

// Presets are the networks that a file or a flag can select.
func Presets() []string { return []string{"fastnet", "standalone", "testnet"} }

// Place describes a machine, for defaults that depend on it.
type Place struct {
	// Home, Temp and ExeDir are directories.
	Home, Temp, ExeDir string
	CPUs               int
}

// machine describes the local machine.
func machine() *Place {
	home, _ := os.UserHomeDir()
	exe, _ := os.Executable()
	return &Place{Home: home, Temp: os.TempDir(), ExeDir: filepath.Dir(exe), CPUs: runtime.NumCPU()}
}

// Preset returns the default configuration of a network: mainnet, "default" or one of
// Presets.
func Preset(name string) (*Config, error) { return machine().preset(name) }

func (p *Place) preset(name string) (*Config, error) {
	column := slices.Index(columns, name)
	if column < 0 {
		return nil, fmt.Errorf("unknown network %q; expected one of %s", name, strings.Join(columns[1:], ", "))
	}
	variables := strings.NewReplacer("$HOME", p.Home, "$TMPDIR", p.Temp, "$EXEDIR", p.ExeDir,
		"$CPU/2", strconv.Itoa(max(1, p.CPUs/2)), "$CPU3/4", strconv.Itoa(max(1, p.CPUs*3/4)))
	flat := make(map[string]any)
	for _, r := range rows() {
		cell := r.values[column]
		if cell == "=" {
			cell = r.values[0]
		}
		var v any
		if err := json.Unmarshal([]byte(cell), &v); err != nil {
			return nil, fmt.Errorf("settings.tsv: %s: %w", r.path, err)
		}
		if text, ok := v.(string); ok {
			v = variables.Replace(text)
		}
		if v != nil {
			flat[r.path] = v
		}
	}
	c := &Config{set: make(map[string]bool)}
	_, err := decode(nest(flat), &c.Settings)
	return c, err
}

// decode decodes the values of a file into settings, as go-spacemesh does, and returns the
// paths that the file set.
func decode(raw, to any) (paths []string, err error) {
	var seen mapstructure.Metadata
	d, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{
		Result: to, Metadata: &seen, ErrorUnused: true, WeaklyTypedInput: true, ZeroFields: true,
		DecodeHook: mapstructure.ComposeDecodeHookFunc(readSetting, mapstructure.TextUnmarshallerHookFunc(),
			mapstructure.StringToTimeDurationHookFunc(), mapstructure.StringToSliceHookFunc(",")),
	})
	if err != nil {
		return nil, err
	}
	err = d.Decode(raw)
	return seen.Keys, err
}

// leaf is a setting with its path.
type leaf struct {
	path  string
	value reflect.Value
}

// leaves returns the settings of a section, including nested ones.
func leaves(path string, section reflect.Value) (out []leaf) {
	for i := range section.NumField() {
		name, v := section.Type().Field(i).Tag.Get("mapstructure"), section.Field(i)
		if path != "" {
			name = path + "." + name
		}
		if _, text := v.Addr().Interface().(encoding.TextUnmarshaler); v.Kind() == reflect.Struct && !text {
			out = append(out, leaves(name, v)...)
			continue
		}
		out = append(out, leaf{name, v})
	}
	return out
}

func (s *Settings) leaves() []leaf { return leaves("", reflect.ValueOf(s).Elem()) }
