//go:build history

package compatibility

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"
)

// jsonSchema has the keywords that are compared. Limits and patterns are not among them.
type jsonSchema struct {
	Ref           string `yaml:"$ref"`
	Type          any
	Enum          []any
	Required      []string
	Properties    map[string]*jsonSchema
	Definitions   map[string]*jsonSchema
	Items         *jsonSchema
	Additional    *jsonSchema   `yaml:"additionalProperties"`
	PropertyNames *jsonSchema   `yaml:"propertyNames"`
	AllOf         []*jsonSchema `yaml:"allOf"`
	AnyOf         []*jsonSchema `yaml:"anyOf"`
	forbidden     bool
}

// UnmarshalYAML also accepts the schemas true and false.
func (j *jsonSchema) UnmarshalYAML(node *yaml.Node) error {
	type plain jsonSchema
	if node.Kind == yaml.ScalarNode {
		j.forbidden = node.Value == "false"
		return nil
	}
	return node.Decode((*plain)(j))
}

// types returns each type that a value may have, so that a further one breaks nothing.
func (j *jsonSchema) types() []any {
	if list, isList := j.Type.([]any); isList || j.Type == nil {
		return list
	}
	return []any{j.Type}
}

// namesOf returns the name of a field as its documents write it, such as spec.units.
func namesOf(path string) []string {
	document, field, _ := strings.Cut(strings.NewReplacer("[]", "", ".*", "", ".KEY", "").Replace(path), ".")
	return []string{cmp.Or(field, document)}
}

// addSchema adds the fields of a schema at a path. References are to the definitions of top.
func (s surface) addSchema(path string, j, top *jsonSchema) {
	if j == nil || j.forbidden {
		return
	}
	names := namesOf(path)
	s.offer(path, names...)
	for _, kind := range j.types() {
		s.offer(fmt.Sprintf("%s of type %v", path, kind), names...)
	}
	for _, value := range j.Enum {
		s.offer(fmt.Sprintf("%s = %v", path, value), names...)
	}
	for _, name := range j.Required {
		s.offer(path+"."+name, namesOf(path+"."+name)...)
		s.requires[path+"."+name] = path
	}
	for name, property := range j.Properties {
		s.addSchema(path+"."+name, property, top)
	}
	s.addSchema(path+"[]", j.Items, top)
	s.addSchema(path+".*", j.Additional, top)
	s.addSchema(path+".KEY", j.PropertyNames, top)
	s.addSchema(path, top.Definitions[strings.TrimPrefix(j.Ref, "#/definitions/")], top)
	for _, part := range slices.Concat(j.AllOf, j.AnyOf) {
		s.addSchema(path, part, top)
	}
}

func resourcesOf(t *testing.T, tree fs.FS) surface {
	t.Helper()
	paths, err := fs.Glob(tree, "deploy/helm/smeshery/definitions/*.yaml")
	require.NoError(t, err)
	s := newSurface()
	for _, path := range paths {
		var crd struct {
			Spec struct {
				Names    struct{ Kind string }
				Versions []struct {
					Name   string
					Schema map[string]*jsonSchema
				}
			}
		}
		require.NoError(t, yaml.Unmarshal([]byte(read(t, tree, path)), &crd))
		for _, v := range crd.Spec.Versions {
			top := v.Schema["openAPIV3Schema"]
			s.addSchema(crd.Spec.Names.Kind+"/"+v.Name, top, top)
		}
	}
	return s
}

func valuesOf(t *testing.T, schema string) surface {
	t.Helper()
	s, top := newSurface(), new(jsonSchema)
	require.NoError(t, yaml.Unmarshal([]byte(schema), top))
	s.addSchema("values", top, top)
	return s
}

func TestResources_FieldsStillExist(t *testing.T) {
	requireCompatible(t, resourcesOf(t, released(t)), resourcesOf(t, working))
}

func TestChart_ValuesStillExist(t *testing.T) {
	const path = "deploy/helm/smeshery/values.schema.json"
	requireCompatible(t, valuesOf(t, read(t, released(t), path)), valuesOf(t, read(t, working, path)))
}

func TestSurface_FindsWhatBreaks(t *testing.T) {
	before := valuesOf(t, `
additionalProperties: false
properties: {mode: {enum: [a, b]}, old: {}, size: {type: integer}, disks: {items: {$ref: "#/definitions/disk"}}}
definitions: {disk: {properties: {name: {}, path: {}}}}`)
	after := valuesOf(t, `
additionalProperties: false
properties: {mode: {enum: [a, c]}, new: {required: [x]}, size: {type: string}, disks: {items: {required: [name],
  properties: {name: {}}}}}`)
	require.Equal(t, []string{
		"gone: values.disks[].path", "gone: values.mode = b", "gone: values.old", "gone: values.size of type integer",
		"newly required: values.disks[].name",
	}, unannounced(after.breaks(before), nil))
}

func TestSurface_FollowsAlternativesAndProhibitions(t *testing.T) {
	before := valuesOf(t, `{additionalProperties: true, propertyNames: {enum: [a, b, c]}}`)
	after := valuesOf(t, `{additionalProperties: false, propertyNames: {anyOf: [{enum: [a]}, {enum: [b]}]}}`)
	require.Equal(t, []string{"gone: values.*", "gone: values.KEY = c"}, unannounced(after.breaks(before), nil))
}
