package main

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

func chartValues(p *page, tree fs.FS) error {
	for _, chart := range []string{"deploy/helm/smeshery", "deploy/monitoring"} {
		raw, err := fs.ReadFile(tree, chart+"/values.yaml")
		if err != nil {
			return err
		}
		var document yaml.Node
		if err := yaml.Unmarshal(raw, &document); err != nil {
			return fmt.Errorf("%s: %w", chart, err)
		}
		p.paragraph("## The chart `%s`", chart)
		p.table("value", "default", "meaning")
		if err := describeValues(p, "", document.Content[0]); err != nil {
			return fmt.Errorf("%s: %w", chart, err)
		}
	}
	return nil
}

var errNoComment = errors.New("expected a comment in the line above it")

// describeValues writes a row for each key, with the comment above it. A value in one line is one row.
func describeValues(p *page, prefix string, mapping *yaml.Node) error {
	for pair := range slices.Chunk(mapping.Content, 2) {
		name := prefix + pair[0].Value
		value := pair[1]
		meaning := commentOf(pair[0])
		if value.Kind == yaml.MappingNode && value.Style != yaml.FlowStyle {
			if meaning != "" {
				p.row(code(name), "", meaning)
			}
			if err := describeValues(p, name+".", value); err != nil {
				return err
			}
			continue
		}
		if meaning == "" {
			return fmt.Errorf("value %s: %w", name, errNoComment)
		}
		text, err := yaml.Marshal(value)
		if err != nil {
			return fmt.Errorf("value %s: %w", name, err)
		}
		p.row(code(name), code(strings.Join(strings.Fields(string(text)), " ")), meaning)
	}
	return nil
}

func commentOf(key *yaml.Node) string {
	var words []string
	for line := range strings.Lines(key.HeadComment) {
		words = append(words, strings.Fields(strings.TrimPrefix(line, "#"))...)
	}
	return prose(strings.Join(words, " "))
}
