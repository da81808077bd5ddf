package config

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mitchellh/mapstructure"
	"github.com/spf13/pflag"
	"github.com/spf13/viper"

	"github.com/smeshery/smeshery/pkg/network"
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
	// Network is the path or the https URL of a network's file, unless --network names another. It may be empty.
	Network string
	// NetworkFile is the content of that file, instead of a Network.
	NetworkFile []byte
	// Path of the file with the node's settings, unless --config names another. Empty for none, or with File.
	// A URL stands for Network.
	Path string
	// File is the content of the file, instead of a Path.
	File []byte
	// Environ are environment variables, as returned by os.Environ.
	Environ []string
	// Args is the command line.
	Args []string
	// Preset is the network if no flag, variable or file names one; empty is mainnet.
	Preset string
	// Standalone makes the node a whole network, whatever the preset is.
	Standalone bool
	// Optional: no file is required.
	Optional bool
	// Place describes the machine that the node runs on; nil is this one.
	Place *Place

	// transport downloads the file; nil is the default.
	transport http.RoundTripper
}

// Resolve returns the configuration and the arguments that are not flags. Errors are of type
// *Error (spec 09 §11.1).
func Resolve(in Input) (*Config, []string, error) {
	c, rest, err := read(in, table(), Presets())
	if err != nil {
		return nil, nil, err
	}
	if err := c.checkFiles(); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	if err := c.complete(); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	return c, rest, nil
}

// read applies the sources to the defaults of a table, as go-spacemesh does.
func read(in Input, rows []Setting, presets []string) (*Config, []string, error) {
	if in.Place == nil {
		in.Place = machine()
	}
	c := &Config{in: in, set: make(map[string]bool), sources: make(map[string]string)}
	var err error
	if c.Settings, err = defaults(rows, c.presetName(), in.Place); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	// Flags are parsed twice: they name the files, and they override them.
	flags := c.flags()
	if err := flags.Parse(in.Args); err != nil {
		return nil, nil, &Error{StageFlags, err}
	}
	if flags.Changed("network") && c.in.Network == "" { // an unset variable must not select mainnet
		return nil, nil, &Error{StageFlags, errEmptyNetwork}
	}
	listen := slices.Clone(c.P2P.Listen)
	if err := c.readFiles(flags.Changed("data-folder")); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	if err := c.load(rows, presets, flags.Changed("preset")); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	if flags.Changed("listen") && !c.set["p2p.listen"] {
		c.listenInstead = listen
	}
	clearOwnLists(flags, rows)
	if err := flags.Parse(in.Args); err != nil {
		return nil, nil, &Error{StageFlags, err}
	}
	// Decoded again, because the file and flags have changed maps and lists in place.
	if c.preset, err = defaults(rows, c.presetName(), in.Place); err != nil {
		return nil, nil, &Error{StageLoad, err}
	}
	c.Genesis.Time = c.Genesis.Time.UTC()
	for _, s := range rows {
		if s.Flag != "" && flags.Changed(s.Flag) {
			name, _, _ := s.Names()
			c.set[s.Path] = true
			c.sources[s.Path] = "--" + name
		}
	}
	return c, flags.Args(), nil
}

// presetName returns the name of the preset whose defaults apply.
func (c *Config) presetName() string { return cmp.Or(c.named, c.in.Preset, network.MainnetName) }

// clearOwnLists makes a flag of Smeshery replace the list of the preset or the file. When flags are parsed for the
// second time they add to lists, which only go-spacemesh's flags must do.
func clearOwnLists(flags *pflag.FlagSet, rows []Setting) {
	for _, s := range rows {
		if s.Section() != "smeshery" || !flags.Changed(s.Flag) {
			continue
		}
		if list, ok := flags.Lookup(s.Flag).Value.(pflag.SliceValue); ok {
			_ = list.Replace(nil) // an empty list is always valid
		}
	}
}

// load applies the preset, the network's file, the node's file and the environment.
func (c *Config) load(rows []Setting, presets []string, presetIsFlag bool) error {
	shared, err := parseIfAny(c.in.NetworkFile, c.in.Network)
	if err != nil {
		return fmt.Errorf("--network %s: %w", c.in.Network, err)
	}
	own, err := parseIfAny(c.in.File, c.in.Path)
	if err != nil {
		return err
	}
	c.hasFile = len(shared.AllKeys())+len(own.AllKeys()) > 0
	variables := c.environ(own)
	name := own.GetString("preset")
	if presetIsFlag {
		name = c.Preset
	}
	ofNetwork := shared.GetString("preset")
	c.named = cmp.Or(name, ofNetwork)
	if ofNetwork != "" && c.named != ofNetwork {
		return fmt.Errorf("the preset is %s, but the network of %s is based on %s; leave the preset out",
			c.named, c.in.Network, ofNetwork)
	}
	if err := c.usePreset(rows, presets); err != nil {
		return err
	}
	if err := c.applyFile(c.in.Network, c.in.NetworkFile, shared); err != nil {
		return fmt.Errorf("--network %s: %w", c.in.Network, err)
	}
	if err := c.applyFile(c.in.Path, c.in.File, own); err != nil {
		return err
	}
	maps.Copy(c.sources, variables)
	return nil
}

// usePreset replaces all settings by the defaults of the preset that the user has named, if any.
func (c *Config) usePreset(rows []Setting, presets []string) (err error) {
	if c.named == "" {
		return nil
	}
	if !slices.Contains(presets, c.named) {
		return fmt.Errorf("preset %s is not registered. select one from the options %v", c.named, presets)
	}
	c.Settings, err = defaults(rows, c.named, c.in.Place)
	return err
}

// applyFile applies the parsed values of a file with that name and content.
func (c *Config) applyFile(name string, raw []byte, values *viper.Viper) error {
	if len(values.AllKeys()) == 0 {
		return nil
	}
	paths, err := c.apply(values.AllSettings())
	if err != nil {
		return err
	}
	for _, path := range paths {
		c.sources[path] = name
	}
	c.findInexact("", valuesAsWritten(raw, values), c.nested(func(leaf) bool { return true }))
	return nil
}

// parseIfAny returns no values if there is no file.
func parseIfAny(raw []byte, name string) (*viper.Viper, error) {
	if raw == nil {
		return viper.New(), nil
	}
	return parse(raw, filepath.Ext(name))
}

// maxFile is the most bytes of a configuration file.
const maxFile = 4 << 20

// parse parses a file: JSON, unless its extension is for YAML or TOML.
func parse(raw []byte, extension string) (*viper.Viper, error) {
	if len(raw) > maxFile {
		return nil, fmt.Errorf("can't load config: more than %d bytes", maxFile)
	}
	v := viper.New()
	v.SetConfigType("json")
	if kind := strings.TrimPrefix(extension, "."); slices.Contains([]string{"yaml", "yml", "toml"}, kind) {
		v.SetConfigType(kind)
	}
	if err := v.ReadConfig(withoutBOM(raw)); err != nil {
		return nil, fmt.Errorf("can't load config: %w", err)
	}
	return v, nil
}

// withoutBOM omits the byte order mark that some editors add.
func withoutBOM(raw []byte) *bytes.Reader {
	return bytes.NewReader(bytes.TrimPrefix(raw, []byte("\ufeff")))
}

// apply applies the values of a file, and returns their paths.
func (c *Config) apply(values map[string]any) ([]string, error) {
	if err := refuseStrictFrom(values); err != nil {
		return nil, err
	}
	c.dropNewerSettings(values)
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
		return nil, fmt.Errorf("unmarshal config: %w", err)
	}
	for _, path := range paths {
		c.set[path] = true
	}
	return paths, nil
}

// environ overrides the file with environment variables, and returns their names by the paths of their settings.
func (c *Config) environ(v *viper.Viper) map[string]string {
	names := make(map[string]string)
	for _, entry := range c.in.Environ {
		name, value, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "SMESHERY_") {
			continue
		}
		switch i := slices.IndexFunc(table(), func(s Setting) bool { return s.Variable() == name }); {
		case name == "SMESHERY_STRICT_FROM":
			v.Set(strictFromPath, value) // apply refuses it
		case i < 0:
			c.unknown = append(c.unknown, "$"+name)
		case value != "":
			v.Set(table()[i].Path, value)
			names[table()[i].Path] = "$" + name
		}
	}
	return names
}

// valuesAsWritten returns the values of a file, with JSON's numbers as they are written.
func valuesAsWritten(raw []byte, v *viper.Viper) map[string]any {
	d := json.NewDecoder(withoutBOM(raw))
	d.UseNumber()
	var values map[string]any
	if d.Decode(&values) == nil {
		v = viper.New()
		_ = v.MergeConfigMap(values) // it always succeeds
	}
	return v.AllSettings()
}

// findInexact records each number that was read as another one. go-spacemesh reads
// numbers of files as floats, which have 53 bits for an integer, and truncates them to the
// type of the setting.
func (c *Config) findInexact(path string, written, stored any) {
	switch written := written.(type) {
	case map[string]any:
		stored, _ := stored.(map[string]any)
		for name, v := range stored {
			c.findInexact(strings.TrimPrefix(path+"."+name, "."), written[strings.ToLower(name)], v)
		}
	case []any:
		stored, _ := stored.([]any)
		for i := range min(len(written), len(stored)) {
			c.findInexact(fmt.Sprintf("%s[%d]", path, i), written[i], stored[i])
		}
	case string, bool, nil:
	default:
		before := number(written)
		after := number(stored)
		areNumbers := before != nil && after != nil
		if areNumbers && before.Cmp(after) != 0 {
			text := fmt.Sprintf("%v is read as %v; write it as a string to have it exact", written, stored)
			c.inexact = append(c.inexact, Problem{path, text})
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
