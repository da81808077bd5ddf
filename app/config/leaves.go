package config

import (
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/mitchellh/mapstructure"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/configfile"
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

// decodeList decodes the JSON of a flag.
func decodeList(text []byte, to any) error {
	raw, err := configfile.ParseJSON[[]any](text)
	if err == nil {
		_, err = decode(raw, to)
	}
	return err
}

// fromText are the hooks of go-spacemesh for strings.
var fromText = mapstructure.ComposeDecodeHookFunc(mapstructure.TextUnmarshallerHookFunc(),
	mapstructure.StringToTimeDurationHookFunc(), mapstructure.StringToSliceHookFunc(","))

// convert is the decode hook. The library calls hooks slowly, so only the values that need the hooks of fromText pass
// them.
func convert(from, to reflect.Type, value any) (any, error) {
	if to == reflect.TypeFor[settings.Addresses]() {
		to = reflect.TypeFor[multiaddresses]()
	}
	value, err := configfile.Convert(from, to, value)
	if err != nil {
		return nil, err
	}
	target := reflect.New(to)
	if r, ok := target.Interface().(reader); ok {
		return r, r.read(value)
	}
	if _, isText := value.(string); !isText || to == reflect.TypeFor[string]() {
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
	return leaf{path, reflect.ValueOf(s).Elem().FieldByIndex(fields()[setting(path).Path])}
}

// fields has the index of each setting in Settings, by path.
var fields = sync.OnceValue(func() map[string][]int {
	all := make(map[string][]int)
	addFields(all, "", nil, reflect.TypeFor[Settings]())
	return all
})

func addFields(all map[string][]int, path string, index []int, t reflect.Type) {
	if _, isText := reflect.New(t).Interface().(encoding.TextUnmarshaler); isText || t.Kind() != reflect.Struct {
		all[path] = index
		return
	}
	for f := range t.Fields() {
		name := strings.TrimSuffix(f.Tag.Get("mapstructure"), ",squash")
		addFields(all, strings.Trim(path+"."+name, "."), slices.Concat(index, f.Index), f.Type)
	}
}

func (s *Settings) leaves() (out []leaf) {
	asDeclared := func(a, b string) int { return slices.Compare(fields()[a], fields()[b]) }
	for _, path := range slices.SortedFunc(maps.Keys(fields()), asDeclared) {
		out = append(out, s.leaf(path))
	}
	return out
}

func (s *Settings) section(name string) []leaf {
	return slices.DeleteFunc(s.leaves(), func(l leaf) bool { return !strings.HasPrefix(l.path, name+".") })
}
