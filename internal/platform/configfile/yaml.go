package configfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/internal/platform/literal"
)

// parseYAML walks the syntax tree itself, because the library's decoder compares each key of a mapping with all others.
func parseYAML(root *node, text []byte) error {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for isFirst := true; ; isFirst = false {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return explainTab(err, text)
		}
		var err error
		switch top := document.Content[0]; {
		case top.ShortTag() == "!!null":
			err = root.count(1, 0)
		case !isFirst:
			err = fmt.Errorf("line %d: a second document begins; remove the --- before it", top.Line)
		case top.Kind != yaml.MappingNode:
			err = fmt.Errorf("line %d: expected settings of the form KEY: VALUE", top.Line)
		default:
			err = yamlValue(root, top)
		}
		if err != nil {
			return err
		}
	}
}

// explainTab replaces the library's error if it points to a tab in the indentation, which it does not name.
func explainTab(err error, text []byte) error {
	syntax, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return err
	}
	number := 0
	for line := range bytes.Lines(text) {
		number++
		rest := bytes.TrimLeft(line, " ")
		column := len(line) - len(rest) + 1
		if number == syntax.Mark.Line && column == syntax.Mark.Column && bytes.HasPrefix(rest, []byte("\t")) {
			return fmt.Errorf("line %d: YAML must be indented with spaces, not with tabs", number)
		}
	}
	return err
}

func yamlValue(to *node, from *yaml.Node) error {
	switch from.Kind {
	case yaml.AliasNode:
		return yamlValue(to, from.Alias)
	case yaml.SequenceNode:
		return yamlList(to, from)
	case yaml.MappingNode:
		if err := to.become(section, from.Line); err != nil {
			return err
		}
		return (&yamlMapping{to: to, keys: make(map[string]bool)}).add(from, 0)
	default:
		return yamlScalar(to, from)
	}
}

func yamlList(to *node, from *yaml.Node) error {
	if err := to.become(list, from.Line); err != nil {
		return err
	}
	for _, value := range from.Content {
		item, err := to.addItem(value.Line)
		if err != nil {
			return err
		}
		if err := yamlValue(item, value); err != nil {
			return err
		}
	}
	return nil
}

func yamlScalar(to *node, from *yaml.Node) error {
	var value any
	if err := from.Decode(&value); err != nil {
		return to.errorf("the value does not match its tag %.40s", from.Tag) // the error would quote it
	}
	if instant, isTime := value.(time.Time); isTime {
		if _, err := literal.Time(from.Value); err != nil {
			return to.errorf("%.60s is %w; write a whole time with its zone, such as %s, or put text in quotes",
				from.Value, literal.ErrAmbiguous, instant.Format(time.RFC3339Nano))
		}
		value = from.Value
	}
	return to.setScalar(value, from.Value, from.Line)
}

// yamlMapping fills a section from a mapping, and from those that it merges with the key <<.
type yamlMapping struct {
	to *node
	// keys are those of the mappings that were added. They take precedence over later ones.
	keys map[string]bool
}

// add adds the keys of a mapping, which is reached through that number of merges.
func (m *yamlMapping) add(from *yaml.Node, merges int) error {
	var merged *yaml.Node
	var added []string
	for i := 0; i < len(from.Content); i += 2 {
		key, value := from.Content[i], from.Content[i+1]
		if key.ShortTag() != "!!merge" {
			name, err := m.addPair(key, value)
			if err != nil {
				return err
			}
			added = append(added, name)
			continue
		}
		if merged != nil {
			return fmt.Errorf("line %d: << %w from line %d; merge one list", key.Line, ErrRepeated, merged.Line)
		}
		merged = value
	}
	for _, name := range added {
		m.keys[name] = true
	}
	if merged == nil {
		return nil
	}
	return m.merge(merged, merges+1)
}

func (m *yamlMapping) addPair(key, value *yaml.Node) (name string, _ error) {
	isScalar := key.Kind == yaml.ScalarNode || key.Alias != nil && key.Alias.Kind == yaml.ScalarNode
	if !isScalar || key.Decode(&name) != nil {
		return "", fmt.Errorf("line %d: expected a name as the key", key.Line)
	}
	if m.keys[name] {
		return name, m.to.count(1, len(name))
	}
	child, err := m.to.define(name, key.Line)
	if err != nil {
		return "", err
	}
	return name, yamlValue(child, value)
}

func (m *yamlMapping) merge(from *yaml.Node, merges int) error {
	if merges > MaxDepth {
		return fmt.Errorf("line %d: %w: more than %d levels of merges", from.Line, ErrLimit, MaxDepth)
	}
	if err := m.to.count(1, 0); err != nil {
		return err
	}
	switch from.Kind {
	case yaml.AliasNode:
		return m.merge(from.Alias, merges)
	case yaml.MappingNode:
		return m.add(from, merges)
	case yaml.SequenceNode:
		for _, item := range from.Content {
			if err := m.merge(item, merges+1); err != nil {
				return err
			}
		}
		return nil
	default:
		return fmt.Errorf("line %d: expected a mapping after <<", from.Line)
	}
}
