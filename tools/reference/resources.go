package main

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// definition is what the page needs of a CustomResourceDefinition.
type definition struct {
	Spec struct {
		Group    string
		Names    struct{ Kind string }
		Versions []struct {
			Name   string
			Schema struct {
				Root schema `yaml:"openAPIV3Schema"`
			}
		}
	}
}

type schema struct {
	Type, Description, Pattern string
	Default, Minimum, Maximum  any
	MinItems                   any `yaml:"minItems"`
	MaxItems                   any `yaml:"maxItems"`
	MaxLength                  any `yaml:"maxLength"`
	Enum, Required             []string
	Properties                 map[string]*schema
	Items                      *schema
	Quantity                   bool                       `yaml:"x-kubernetes-int-or-string"`
	Rules                      []struct{ Message string } `yaml:"x-kubernetes-validations"`
}

func resources(p *page, tree fs.FS) error {
	files, err := fs.Glob(tree, "deploy/helm/smeshery/definitions/*.yaml")
	if err != nil {
		return err
	}
	for _, name := range files {
		raw, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		var d definition
		if err := yaml.Unmarshal(raw, &d); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		p.paragraph("## %s", d.Spec.Names.Kind)
		for i := range d.Spec.Versions {
			v := &d.Spec.Versions[i]
			p.paragraph("`apiVersion: %s/%s`\n\n%s", d.Spec.Group, v.Name, prose(v.Schema.Root.Description))
			for _, part := range []string{"spec", "status"} {
				p.table("field", "type", "rules", "meaning")
				v.Schema.Root.Properties[part].describe(p, part, false)
			}
		}
	}
	return nil
}

// describe writes the row of a field, and the rows of the fields in it.
func (s *schema) describe(p *page, path string, required bool) {
	p.row(code(path), s.typeName(), strings.Join(s.rules(required), "; "), prose(s.Description))
	if slices.Contains([]string{"resources", "tolerations", "conditions"}, path[strings.LastIndex(path, ".")+1:]) {
		return // Kubernetes describes its own types
	}
	if s.Items != nil {
		s = s.Items
		path += "[]"
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		s.Properties[name].describe(p, path+"."+name, slices.Contains(s.Required, name))
	}
}

func (s *schema) typeName() string {
	switch {
	case s.Quantity:
		return "quantity"
	case s.Items != nil:
		return "list of " + s.Items.typeName() + "s"
	}
	return s.Type
}

func (s *schema) rules(required bool) (out []string) {
	if required {
		out = append(out, "required")
	}
	for _, limit := range []struct {
		format string
		value  any
	}{
		{"default `%v`", s.Default}, {"at least %v", s.Minimum}, {"at most %v", s.Maximum},
		{"length at least %v", s.MinItems}, {"length at most %v", s.MaxItems}, {"at most %v characters", s.MaxLength},
	} {
		if limit.value != nil {
			out = append(out, fmt.Sprintf(limit.format, limit.value))
		}
	}
	if len(s.Enum) > 0 {
		out = append(out, "one of "+code(s.Enum...))
	}
	if s.Pattern != "" && !s.Quantity {
		out = append(out, "matches "+code(s.Pattern))
	}
	for _, r := range s.Rules {
		out = append(out, prose(r.Message))
	}
	if s.Items != nil {
		for _, r := range s.Items.rules(false) {
			out = append(out, "each: "+r)
		}
	}
	return out
}
