package configfile

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

type tomlParser struct {
	unstable.Parser
	lines lineCounter
	// tables are the lists that headers such as [[name]] have created.
	tables map[*node]bool
}

// parseTOML walks the syntax tree itself, because the library's decoder has no lines, and compares each key with all
// others.
func parseTOML(root *node, text []byte) (err error) {
	p := &tomlParser{lines: lineCounter{text: text}, tables: make(map[*node]bool)}
	p.Reset(text)
	table := root
	for err == nil && p.NextExpression() {
		if expression := p.Expression(); expression.Kind == unstable.KeyValue {
			err = p.pair(table, expression)
		} else {
			table, err = p.header(root, expression)
		}
	}
	if syntax, ok := errors.AsType[*unstable.ParserError](p.Error()); ok {
		offset := cap(text) - cap(syntax.Highlight) // the highlight is a part of the text
		line := textfile.LineAt(text, int64(offset))
		// The library prints only the first byte of a character.
		if r, size := utf8.DecodeRune(text[max(0, min(offset, len(text))):]); size > 1 {
			return fmt.Errorf("line %d: invalid character %#U; TOML needs plain quotes and blanks", line, r)
		}
		return fmt.Errorf("line %d: %w", line, syntax)
	}
	return errors.Join(err, p.Error())
}

// key returns the parts of an expression's key, and their line.
func (p *tomlParser) key(expression *unstable.Node) (parts []string, line int) {
	for keys := expression.Key(); keys.Next(); {
		parts = append(parts, string(keys.Node().Data))
		line = p.lines.lineAt(int(keys.Node().Raw.Offset))
	}
	return parts, line
}

// header returns the section that a header opens.
func (p *tomlParser) header(at *node, expression *unstable.Node) (_ *node, err error) {
	parts, line := p.key(expression)
	last := parts[len(parts)-1]
	for _, part := range parts[:len(parts)-1] {
		if at, err = at.descend(part, line); err != nil {
			return nil, err
		}
		if p.tables[at] {
			at = at.items[len(at.items)-1]
		}
	}
	if expression.Kind == unstable.ArrayTable {
		at, err = p.addTable(at, last, line)
	} else {
		at, err = at.define(last, line)
	}
	if err != nil {
		return nil, err
	}
	return at, at.become(section, line)
}

func (p *tomlParser) addTable(parent *node, key string, line int) (*node, error) {
	tables, err := parent.descend(key, line)
	if err != nil {
		return nil, err
	}
	if !p.tables[tables] {
		if err := tables.become(list, line); err != nil {
			return nil, err
		}
		p.tables[tables] = true
	}
	return tables.addItem(line)
}

func (p *tomlParser) pair(table *node, expression *unstable.Node) error {
	parts, line := p.key(expression)
	child, err := table.define(strings.Join(parts, "."), line)
	if err != nil {
		return err
	}
	return p.value(child, expression.Value(), line)
}

func (p *tomlParser) value(to *node, from *unstable.Node, line int) (err error) {
	text := string(from.Data)
	switch from.Kind {
	case unstable.InlineTable:
		err = to.become(section, line)
		for pairs := from.Children(); err == nil && pairs.Next(); {
			err = p.pair(to, pairs.Node())
		}
		return err
	case unstable.Array:
		err = to.become(list, line)
		for items := from.Children(); err == nil && items.Next(); {
			err = p.item(to, items.Node())
		}
		return err
	case unstable.Bool, unstable.Integer, unstable.Float:
		var decoded map[string]any
		if err := toml.Unmarshal([]byte("v="+text), &decoded); err != nil {
			return to.errorf("%w", err)
		}
		return to.setScalar(decoded["v"], text, line)
	default: // times are text, as in JSON
		return to.setScalar(text, text, line)
	}
}

func (p *tomlParser) item(to *node, from *unstable.Node) error {
	line := p.lines.lineAt(int(from.Raw.Offset))
	item, err := to.addItem(line)
	if err != nil {
		return err
	}
	return p.value(item, from, line)
}
