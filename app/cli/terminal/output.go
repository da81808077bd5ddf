package terminal

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"golang.org/x/term"
)

// Object is a JSON object.
type Object map[string]any

// PrintJSON prints a value as indented JSON.
func (ui *UI) PrintJSON(v any) error {
	raw, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(ui.Stdout, "%s\n", raw)
	return err
}

// usualWidth is the width of a terminal that does not report its size.
const usualWidth = 80

// Width returns the columns that a table may have. It is 0, which is no limit, for a script that reads the output.
func (ui *UI) Width() int {
	if ui.Wide {
		return 0
	}
	file, isFile := ui.Stdout.(*os.File)
	if !isFile {
		return ui.Columns
	}
	columns, _, err := term.GetSize(int(file.Fd()))
	if err != nil { // it fails for all but terminals
		return 0
	}
	return cmp.Or(columns, usualWidth)
}

// Table collects the output of a command: lines whose cells are separated by tabs, and lists.
type Table struct {
	out   io.Writer
	width int
	// parts are the lists, and the lines before each list.
	parts []part
	// Builder has the lines since the last list.
	strings.Builder
}

// part is a piece of a table, which it returns fitted to a width.
type part interface{ fit(width int) string }

// lines is a text whose cells are separated by tabs.
type lines string

func (l lines) fit(width int) string { return align(string(l), width) }

// NewTable returns an empty table for a terminal of some width, or with 0 for a script. Only Text returns its content.
func NewTable(width int) *Table { return &Table{out: io.Discard, width: width} }

// Table returns an empty table, which its Flush prints.
func (ui *UI) Table() *Table { return &Table{out: ui.Stdout, width: ui.Width()} }

// IsFitted reports whether the table is for a terminal, and so lacks the Wide columns.
func (t *Table) IsFitted() bool { return t.width > 0 }

// Text returns all lines and lists, aligned and fitted.
func (t *Table) Text() string {
	var text strings.Builder
	for _, p := range t.parts {
		text.WriteString(p.fit(t.width))
	}
	return text.String() + align(t.String(), t.width)
}

// Flush prints the table.
func (t *Table) Flush() error {
	_, err := io.WriteString(t.out, t.Text())
	return err
}

// Row writes a row of a table. It replaces control characters, because a cell can have text from another machine.
func Row(w io.Writer, cells ...any) {
	fmt.Fprintln(w, strings.Join(printable(cells), "\t"))
}

func printable(cells []any) []string {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = strings.Join(strings.FieldsFunc(fmt.Sprint(cell), unicode.IsControl), " ")
	}
	return texts
}
