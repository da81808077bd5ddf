package terminal

import (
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

// Width returns the columns that a table may have. It is 0, which is no limit, for a script that reads the output.
func (ui *UI) Width() (columns int) {
	if f, ok := ui.Stdout.(*os.File); ok && !ui.Wide {
		columns, _, _ = term.GetSize(int(f.Fd())) // it fails for all but terminals
	}
	return max(0, columns)
}

// Table collects lines whose cells are separated by tabs.
type Table struct {
	strings.Builder
	ui *UI
}

// Table returns an empty table, which its Flush prints.
func (ui *UI) Table() *Table { return &Table{ui: ui} }

// Flush prints the lines.
func (t *Table) Flush() error {
	_, err := io.WriteString(t.ui.Stdout, Align(t.String(), t.ui.Width()))
	return err
}

// Row writes a row of a table. It replaces control characters, because a cell can have text from another machine.
func Row(w io.Writer, cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = strings.Join(strings.FieldsFunc(fmt.Sprint(cell), unicode.IsControl), " ")
	}
	fmt.Fprintln(w, strings.Join(texts, "\t"))
}
