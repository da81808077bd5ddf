package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/mitchellh/mapstructure"
	"github.com/spf13/pflag"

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
	if err := c.checkFlags(flags); err != nil {
		return nil, nil, &Error{StageFlags, err}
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
	c.trimLists()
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
		return c.networkError(err)
	}
	own, err := parseIfAny(c.in.File, c.in.Path)
	if err != nil {
		return err
	}
	c.hasFile = len(shared.values)+len(own.values) > 0
	variables := c.variables()
	name := cmp.Or(variables["preset"], own.preset())
	if presetIsFlag {
		name = c.Preset
	}
	ofNetwork := shared.preset()
	c.named = cmp.Or(name, ofNetwork)
	if ofNetwork != "" && c.named != ofNetwork {
		return fmt.Errorf("the preset is %s, but the network of %s is based on %s; omit the preset",
			c.named, c.in.Network, ofNetwork)
	}
	if err := c.usePreset(rows, presets); err != nil {
		return err
	}
	if err := c.applyFile(shared); err != nil {
		return c.networkError(err)
	}
	if err := c.applyFile(own); err != nil {
		return err
	}
	return c.applyVariables(variables)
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

// variables returns the values of the environment variables, by the paths of their settings.
func (c *Config) variables() map[string]string {
	values := make(map[string]string)
	for _, entry := range c.in.Environ {
		name, value, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "SMESHERY_") {
			continue
		}
		switch i := slices.IndexFunc(table(), func(s Setting) bool { return s.Variable() == name }); {
		case name == "SMESHERY_STRICT_FROM":
			values[strictFromPath] = value // apply refuses it
		case i < 0:
			c.unknown = append(c.unknown, "$"+name)
		case value != "":
			values[table()[i].Path] = value
		}
	}
	return values
}

func (c *Config) applyVariables(variables map[string]string) error {
	for _, path := range slices.Sorted(maps.Keys(variables)) {
		name := "$" + Setting{Path: path}.Variable()
		if strings.HasSuffix(variables[path], "\r") {
			return fmt.Errorf("%s ends in a carriage return; save the file that sets it with Unix line ends", name)
		}
		var value any = variables[path]
		if id, err := strconv.ParseUint(variables[path], 10, 32); path == providerPath && err == nil {
			value = id // go-spacemesh refuses a text
		}
		if _, err := c.apply(nest(map[string]any{path: value})); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		c.sources[path] = name
	}
	return nil
}

// trimLists removes the blanks that people write after the commas of a list.
func (c *Config) trimLists() {
	for _, l := range c.leaves() {
		if l.value.Kind() != reflect.Slice || l.value.Type().Elem().Kind() != reflect.String {
			continue
		}
		for _, item := range l.value.Seq2() {
			item.SetString(strings.TrimLeftFunc(item.String(), unicode.IsSpace))
		}
	}
}
