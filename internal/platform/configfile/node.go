package configfile

import (
	"fmt"
	"slices"
	"strings"
)

type kind uint8

const (
	unset kind = iota
	scalar
	list
	section
)

// node is a value of a file. The parsers of all formats build a tree of them, which enforces the rules and the limits.
type node struct {
	parent *node
	total  *totals
	// name is the key as it is written; empty in a list.
	name        string
	line, depth int
	kind        kind
	// isDefined is false for a section that only the paths of other keys mention.
	isDefined bool

	value  any
	items  []*node
	fields map[string]*node
}

// totals are shared by the nodes of a file.
type totals struct{ values, bytes int }

func newRoot() *node { return &node{total: new(totals)} }

// count adds values and bytes to the totals.
func (n *node) count(values, bytes int) error {
	n.total.values += values
	n.total.bytes += bytes
	switch {
	case n.depth > MaxDepth:
		return n.errorf("%w: more than %d levels of nesting", ErrLimit, MaxDepth)
	case n.total.values > MaxValues:
		return n.errorf("%w: more than %d values", ErrLimit, MaxValues)
	case n.total.bytes > MaxSize:
		return n.errorf("%w: more than %d bytes", ErrLimit, MaxSize)
	}
	return nil
}

func (n *node) errorf(format string, args ...any) error {
	return fmt.Errorf("line %d: %w", n.line, fmt.Errorf(format, args...))
}

func (n *node) repeatedIn(line int) error {
	var names []string
	for at := n; at != nil; at = at.parent {
		if at.name != "" {
			names = slices.Insert(names, 0, at.name)
		}
	}
	return fmt.Errorf("line %d: %.200q %w from line %d; merge the two, or remove one",
		line, strings.Join(names, "."), ErrRepeated, n.line)
}

// become sets the kind. Only a section can get more content later.
func (n *node) become(k kind, line int) error {
	if n.kind == unset || n.kind == section && k == section {
		n.kind = k
		return nil
	}
	return n.repeatedIn(line)
}

func (n *node) newChild(name string, line int) (*node, error) {
	child := &node{parent: n, total: n.total, name: name, line: line, depth: n.depth + 1}
	return child, child.count(1, len(name))
}

// descend returns the node of a key, and creates it if necessary.
func (n *node) descend(key string, line int) (_ *node, err error) {
	for name := range strings.SplitSeq(key, ".") {
		if n, err = n.field(name, line); err != nil {
			return nil, err
		}
	}
	return n, nil
}

func (n *node) field(name string, line int) (*node, error) {
	if err := n.become(section, line); err != nil {
		return nil, err
	}
	lower := strings.ToLower(name)
	if child := n.fields[lower]; child != nil {
		if child.name != name {
			return nil, child.repeatedIn(line)
		}
		return child, nil
	}
	if n.fields == nil {
		n.fields = make(map[string]*node)
	}
	child, err := n.newChild(name, line)
	n.fields[lower] = child
	return child, err
}

// define returns the node for the value of a key. Each key can be defined once.
func (n *node) define(key string, line int) (*node, error) {
	child, err := n.descend(key, line)
	if err != nil {
		return nil, err
	}
	if child.isDefined {
		return nil, child.repeatedIn(line)
	}
	child.isDefined = true
	return child, nil
}

// addItem returns a new last item of a list.
func (n *node) addItem(line int) (*node, error) {
	item, err := n.newChild("", line)
	n.items = append(n.items, item)
	return item, err
}

// setScalar stores a value of a parser, with its text in the file.
func (n *node) setScalar(value any, text string, line int) error {
	switch value.(type) {
	case int, int64, uint64, float64:
		if len(text) > maxNumber {
			return n.errorf("%w: a number has more than %d characters", ErrLimit, maxNumber)
		}
		value = Number{Text: text, Value: value}
	}
	n.value = value
	if err := n.become(scalar, line); err != nil {
		return err
	}
	return n.count(0, len(text))
}

func (n *node) export() any {
	switch n.kind {
	case list:
		items := make([]any, len(n.items))
		for i, item := range n.items {
			items[i] = item.export()
		}
		return items
	case section:
		fields := make(map[string]any, len(n.fields))
		for name, field := range n.fields {
			fields[name] = field.export()
		}
		return fields
	default:
		return n.value
	}
}

// lineCounter returns the lines of ascending offsets in a text.
type lineCounter struct {
	text           []byte
	offset, breaks int
}

func (c *lineCounter) lineAt(offset int) int {
	for ; c.offset < offset; c.offset++ {
		if c.text[c.offset] == '\n' {
			c.breaks++
		}
	}
	return c.breaks + 1
}
