package config

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/mitchellh/mapstructure"
)

// decode decodes the values of a file into settings, as go-spacemesh does, and returns the
// paths that the file set.
func decode(raw, to any) (paths []string, err error) {
	var seen mapstructure.Metadata
	d, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{
		Result: to, Metadata: &seen, ErrorUnused: true, WeaklyTypedInput: true, ZeroFields: true,
		DecodeHook: mapstructure.DecodeHookFuncType(convert),
	})
	if err != nil {
		return nil, err
	}
	err = d.Decode(raw)
	return seen.Keys, err
}

// fromText are the hooks of go-spacemesh for strings.
var fromText = mapstructure.ComposeDecodeHookFunc(mapstructure.TextUnmarshallerHookFunc(),
	mapstructure.StringToTimeDurationHookFunc(), mapstructure.StringToSliceHookFunc(","))

// convert is the decode hook. The library calls hooks slowly, so only the values that need those of fromText pass them.
func convert(from, to reflect.Type, value any) (any, error) {
	target := reflect.New(to)
	if r, ok := target.Interface().(reader); ok {
		return r, r.read(value)
	}
	if from.Kind() != reflect.String || to == reflect.TypeFor[string]() {
		return value, nil
	}
	return mapstructure.DecodeHookExec(fromText, reflect.ValueOf(value), target.Elem())
}

// leaf is a setting with its path.
type leaf struct {
	path  string
	value reflect.Value
}

// String returns the value as JSON, with null for empty lists and maps.
func (l leaf) String() string {
	raw, err := json.Marshal(jsonValue(l.value.Interface()))
	if err != nil {
		panic(err) // not possible for settings
	}
	if s := string(raw); s != "{}" && s != "[]" {
		return s
	}
	return "null"
}

// leaf returns the setting with a path. It panics if there is none.
func (s *Settings) leaf(path string) leaf {
	v := reflect.ValueOf(s).Elem()
	for name := range strings.SplitSeq(path, ".") {
		i := 0
		for v.Type().Field(i).Tag.Get("mapstructure") != name {
			i++
		}
		v = v.Field(i)
	}
	return leaf{path, v}
}

// leaves returns the settings of a section, including nested ones.
func leaves(path string, section reflect.Value) (out []leaf) {
	for i := range section.NumField() {
		name, v := section.Type().Field(i).Tag.Get("mapstructure"), section.Field(i)
		if path != "" {
			name = path + "." + name
		}
		if _, isText := v.Addr().Interface().(encoding.TextUnmarshaler); v.Kind() == reflect.Struct && !isText {
			out = append(out, leaves(name, v)...)
			continue
		}
		out = append(out, leaf{name, v})
	}
	return out
}

func (s *Settings) leaves() []leaf { return leaves("", reflect.ValueOf(s).Elem()) }
