package configfile

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
)

// The limits of a file. They also apply to what the aliases of YAML expand to.
const (
	// MaxSize is the most bytes.
	MaxSize = 4 << 20
	// MaxValues is the most values, including sections and lists.
	MaxValues = 200_000
	// MaxDepth is the most levels of sections and lists.
	MaxDepth = 32
	// maxNumber is the most characters of a number.
	maxNumber = 200
)

// The reasons for which a file with valid syntax is refused.
var (
	ErrRepeated = errors.New("is repeated")
	ErrLimit    = errors.New("the file exceeds a limit")
)

// File is a parsed file.
type File struct{ root *node }

// Parse parses a text from package textfile. It is JSON, unless the name ends in .yaml, .yml or .toml.
func Parse(name string, text []byte) (File, error) {
	if len(text) > MaxSize {
		return File{}, fmt.Errorf("%w: more than %d bytes", ErrLimit, MaxSize)
	}
	file := File{newRoot()}
	switch strings.ToLower(filepath.Ext(name)) {
	case ".yaml", ".yml":
		return file, parseYAML(file.root, text)
	case ".toml":
		return file, parseTOML(file.root, text)
	}
	return file, parseJSON(file.root, text, new(map[string]any))
}

// ParseJSON parses the value of a flag, which must be a list or a section as T says.
func ParseJSON[T []any | map[string]any](text []byte) (T, error) {
	root := newRoot()
	if err := parseJSON(root, text, new(T)); err != nil {
		return nil, err
	}
	value, _ := root.export().(T) // null is empty
	return value, nil
}

// Values returns a copy of the content. A value is nil, a bool, a string, a Number, a []any or a map[string]any.
func (f File) Values() map[string]any {
	if values, ok := f.root.export().(map[string]any); ok {
		return values
	}
	return make(map[string]any)
}

// Line returns the line of a path such as main.poet-servers[0].address; 0 if the file does not have it.
func (f File) Line(path string) int {
	at := f.root
	isSeparator := func(r rune) bool { return strings.ContainsRune(".[]", r) }
	for name := range strings.FieldsFuncSeq(strings.ToLower(path), isSeparator) {
		if at.kind == scalar { // it stands for a list
			break
		}
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(at.items) {
			at = at.items[i]
		} else if at = at.fields[name]; at == nil {
			return 0
		}
	}
	return at.line
}
