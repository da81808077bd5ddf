package config

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mitchellh/mapstructure"

	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/literal"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// parsedFile is a configuration file. Without a name, its errors have exactly the texts of go-spacemesh.
type parsedFile struct {
	configfile.File
	name   string
	values map[string]any
}

// parseIfAny returns no values if there is no file.
func parseIfAny(raw []byte, name string) (*parsedFile, error) {
	f := &parsedFile{name: name}
	if raw == nil {
		return f, nil
	}
	if isURL(name) {
		name, _, _ = strings.Cut(name, "?")
	}
	text, err := textfile.Decode(raw)
	if err == nil {
		f.File, err = configfile.Parse(name, text)
	}
	if syntax, ok := errors.AsType[*configfile.SyntaxError](err); ok {
		if name == "" {
			err = fmt.Errorf("%s: %w", "While parsing config", syntax.Plain)
		} else if !strings.EqualFold(filepath.Ext(name), ".json") {
			err = fmt.Errorf("%w; a file is JSON unless its name ends in .yaml, .yml or .toml", err)
		}
	}
	if err == nil {
		f.values = f.Values()
		err = f.dropEmpty("", f.values)
	}
	if err != nil {
		return nil, f.named(fmt.Errorf("can't load config: %w", err))
	}
	return f, nil
}

func (f *parsedFile) named(err error) error {
	if f.name == "" {
		return err
	}
	return fmt.Errorf("%s: %w", f.name, err)
}

// AllSettings returns the values that set something, by section.
func (f *parsedFile) AllSettings() map[string]any { return f.values }

// preset returns the name of the file's preset; empty if it has none.
func (f *parsedFile) preset() string {
	if name, ok := f.values["preset"]; ok {
		return fmt.Sprint(name)
	}
	return ""
}

// mapsOfNumbers are the settings whose keys the user chooses, so that a key without a value has no default.
var mapsOfNumbers = []string{"genesis.accounts", "main.atx-versions", ruleVersionsPath}

// dropEmpty removes nulls and empty sections, which leave a setting at its default.
func (f *parsedFile) dropEmpty(path string, section map[string]any) error {
	for _, key := range slices.Sorted(maps.Keys(section)) {
		inner, isSection := section[key].(map[string]any)
		if isSection {
			if err := f.dropEmpty(strings.TrimPrefix(fmt.Sprintf("%s.%.100s", path, key), "."), inner); err != nil {
				return err
			}
		}
		if isEmpty := section[key] == nil || isSection && len(inner) == 0; !isEmpty {
			continue
		}
		if slices.Contains(mapsOfNumbers, path) {
			return fmt.Errorf("line %d: %s: %.100s is %w without a value; write its number, or remove the key, "+
				"which had no effect", f.Line(path+"."+key), path, key, literal.ErrAmbiguous)
		}
		delete(section, key)
	}
	return nil
}

// applyFile applies the values of a file.
func (c *Config) applyFile(f *parsedFile) error {
	if len(f.values) == 0 {
		return nil
	}
	paths, err := c.apply(f.values)
	if problems, ok := errors.AsType[*mapstructure.Error](err); ok && f.name != "" {
		err = f.WithLines(problems)
	}
	if err != nil {
		return f.named(err)
	}
	for _, path := range paths {
		c.sources[path] = f.name
	}
	c.findInexact("", f.values, c.nested(func(leaf) bool { return true }))
	return nil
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
	case configfile.Number:
		if differ(written.Text, fmt.Sprint(stored)) {
			text := fmt.Sprintf("%s is read as %v; write it as a string to have it exact", written.Text, stored)
			c.inexact = append(c.inexact, Problem{path, text})
		}
	}
}

// differ reports whether two texts are different numbers.
func differ(a, b string) bool {
	if a == b {
		return false
	}
	const precision = 2048
	x, _, errA := big.ParseFloat(strings.ReplaceAll(a, "_", ""), 0, precision, big.ToNearestEven)
	y, _, errB := big.ParseFloat(b, 10, precision, big.ToNearestEven)
	return errA == nil && errB == nil && x.Cmp(y) != 0
}
