package config

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mitchellh/mapstructure"
	"github.com/spf13/viper"
)

// Stages in which resolving a configuration may fail.
const (
	StageFlags = "flags"
	StageLoad  = "load"
)

// Error is returned by Resolve, with the stage that failed.
type Error struct {
	Stage string
	Err   error
}

func (e *Error) Error() string { return e.Err.Error() }

func (e *Error) Unwrap() error { return e.Err }

// Input has the sources of a configuration.
type Input struct {
	// Path of the file, unless --config names another. Empty for none, or with File.
	Path string
	// File is the content of the file, instead of a Path.
	File []byte
	// Environ are environment variables, as returned by os.Environ.
	Environ []string
	// Args is the command line.
	Args []string
	// Preset is the network if no flag, variable or file names one; empty is mainnet.
	Preset string
	// Optional: no file is required.
	Optional bool
	// Place describes the machine that the node runs on; nil is this one.
	Place *Place
}

// Resolve returns the configuration and the arguments that are not flags. Errors are of type
// *Error (spec 09 §11.1).
func Resolve(in Input) (*Config, []string, error) {
	if in.Place == nil {
		in.Place = machine()
	}
	c, err := in.Place.preset(cmp.Or(in.Preset, columns[1]))
	if err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	// Flags are parsed twice: they name the file, and they override it.
	flags := c.flags(&in.Path)
	if err := flags.Parse(in.Args); err != nil {
		return nil, nil, &Error{StageFlags, err}
	}
	if err := c.load(&in, flags.Changed("preset")); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	if err := flags.Parse(in.Args); err != nil {
		return nil, nil, &Error{StageFlags, err}
	}
	c.Genesis.Time = c.Genesis.Time.UTC()
	for _, l := range c.leaves() {
		if r := rowOf(l.path); r.flag == "" || !flags.Changed(r.flag) {
			continue
		}
		c.set[l.path] = true
		if list, ok := l.value.Interface().([]string); ok && len(Unique(list)) < len(list) {
			c.notes = append(c.notes, Note{l.path, "the flag repeats values that are set already; each is used once"})
		}
	}
	return c, flags.Args(), nil
}

// load applies the preset, the file and the environment.
func (c *Config) load(in *Input, chosen bool) error {
	raw := in.File
	if raw == nil && (in.Path != "" || !in.Optional) {
		var err error
		if raw, err = os.ReadFile(in.Path); err != nil {
			return fmt.Errorf("opening config file: %w", err)
		}
		in.File = raw
	}
	v := viper.New()
	if raw != nil {
		var err error
		if v, err = parse(raw, filepath.Ext(in.Path)); err != nil {
			return err
		}
	}
	c.environ(v, in.Environ)
	name := v.GetString("preset")
	if chosen {
		name = c.Preset
	}
	if name != "" {
		if !slices.Contains(Presets(), name) {
			return fmt.Errorf("preset %s is not registered. select one from the options %v", name, Presets())
		}
		preset, err := in.Place.preset(name)
		if err != nil {
			return err
		}
		c.Settings = preset.Settings
	}
	if err := c.read(v.AllSettings()); err != nil {
		return err
	}
	c.noteChanged("", exact(raw, v), c.Nested())
	return nil
}

// maxFile is the most bytes of a configuration file.
const maxFile = 4 << 20

// parse parses a file: JSON, unless its extension is that of YAML or TOML.
func parse(raw []byte, extension string) (*viper.Viper, error) {
	if len(raw) > maxFile {
		return nil, fmt.Errorf("can't load config: more than %d bytes", maxFile)
	}
	v := viper.New()
	v.SetConfigType("json")
	if kind := strings.TrimPrefix(extension, "."); slices.Contains([]string{"yaml", "yml", "toml"}, kind) {
		v.SetConfigType(kind)
	}
	if err := v.ReadConfig(bytes.NewReader(raw)); err != nil {
		return nil, fmt.Errorf("can't load config: %w", err)
	}
	return v, nil
}

// read applies the values of a file.
func (c *Config) read(values map[string]any) error {
	paths, err := decode(values, &c.Settings)
	var problems *mapstructure.Error
	if errors.As(err, &problems) {
		for i, text := range problems.Errors {
			if strings.HasPrefix(text, "'logging' has invalid keys") {
				problems.Errors[i] += "; expected " + strings.Join(LogModules(), ", ")
			}
		}
	}
	if err != nil {
		return fmt.Errorf("unmarshal config: %w", err)
	}
	for _, path := range paths {
		c.set[path] = true
	}
	return nil
}

// environ overrides the file with environment variables: SMESHERY_MAIN_LAYER_DURATION is
// main.layer-duration. Names of the section "smeshery" omit it.
func (c *Config) environ(v *viper.Viper, environ []string) {
	for _, entry := range environ {
		name, text, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "SMESHERY_") {
			continue
		}
		i := slices.IndexFunc(rows(), func(r row) bool { return variable(r.path) == name })
		switch {
		case i < 0:
			c.set["$"+name] = true // config check reports it
		case text != "":
			v.Set(rows()[i].path, text)
		}
	}
}

func variable(path string) string {
	return "SMESHERY_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(strings.TrimPrefix(path, "smeshery.")))
}

// exact returns the values of a file, with JSON's numbers as they are written.
func exact(raw []byte, v *viper.Viper) map[string]any {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var values map[string]any
	if d.Decode(&values) == nil {
		v = viper.New()
		_ = v.MergeConfigMap(values) // it always succeeds
	}
	return v.AllSettings()
}

// noteChanged adds a Note for each number that was read as another one. go-spacemesh reads
// numbers of files as floats, which have 53 bits for an integer, and truncates them to the
// type of the setting.
func (c *Config) noteChanged(path string, written, read any) {
	switch written := written.(type) {
	case map[string]any:
		read, _ := read.(map[string]any)
		for name, v := range read {
			c.noteChanged(strings.TrimPrefix(path+"."+name, "."), written[strings.ToLower(name)], v)
		}
	case []any:
		read, _ := read.([]any)
		for i := range min(len(written), len(read)) {
			c.noteChanged(fmt.Sprintf("%s[%d]", path, i), written[i], read[i])
		}
	case string, bool, nil:
	default:
		before, after := number(written), number(read)
		if before != nil && after != nil && before.Cmp(after) != 0 {
			c.notes = append(c.notes, Note{path, fmt.Sprintf("%v is read as %v; write it as a string to have it exact", written, read)})
		}
	}
}

func number(v any) *big.Float {
	n, _, err := big.ParseFloat(fmt.Sprint(v), 10, 2048, big.ToNearestEven)
	if err != nil {
		return nil
	}
	return n
}

// Unique returns a list without repetitions, in the same order.
func Unique(list []string) (out []string) {
	for _, s := range list {
		if !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}
