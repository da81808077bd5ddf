package terminal

import (
	"slices"
	"strings"
)

// Wide is the header of a column that a terminal shows only with -o wide.
type Wide string

// remarkIndent is how far a remark is indented below its row.
const remarkIndent = "  "

// List has rows below a header.
type List struct {
	// rows begins with the header. It has only the columns that are shown.
	rows grid
	// hidden are the positions of the columns that are not shown.
	hidden []int
	// remarks are the lines below each row, by its position in rows.
	remarks map[int][]string
}

// List adds a list to the table. Each header is a string, or Wide. The columns that are not Wide should fit into 80.
func (t *Table) List(headers ...any) *List {
	list := &List{remarks: make(map[int][]string)}
	for position, header := range headers {
		if _, isWide := header.(Wide); isWide && t.IsFitted() {
			list.hidden = append(list.hidden, position)
		}
	}
	list.Row(headers...)
	t.parts = append(t.parts, lines(t.String()), list)
	t.Reset()
	return list
}

// Row adds a row with a cell for each header.
func (l *List) Row(cells ...any) {
	var shown []string
	for position, text := range printable(cells) {
		if !slices.Contains(l.hidden, position) {
			shown = append(shown, text)
		}
	}
	l.rows = append(l.rows, shown)
}

// Remark repeats the text of a Wide cell below the last row, if the Wide columns are hidden. It is for texts that are
// too long for a column, but that a reader must not miss, such as an error. It ignores an empty text.
func (l *List) Remark(text string) {
	if text != "" && len(l.hidden) > 0 {
		last := len(l.rows) - 1
		l.remarks[last] = append(l.remarks[last], printable([]any{text})...)
	}
}

// fit wraps the cells. If that is not enough, it shows each cell in a line of its own, beside its header.
func (l *List) fit(width int) string {
	if width <= 0 {
		return pad(l.rows.join())
	}
	widths, fits := l.rows.widths(width)
	var text strings.Builder
	for position, row := range l.rows {
		switch {
		case fits:
			text.WriteString(wrapRow(row, widths))
		case position > 0:
			text.WriteString("\n" + l.labelled(row).fit(width))
		}
		for _, remark := range l.remarks[position] {
			for _, line := range Wrap(remark, width-len(remarkIndent)) {
				text.WriteString(remarkIndent + line + "\n")
			}
		}
	}
	return text.String()
}

// labelled returns a row for each cell, which has its header and the cell.
func (l *List) labelled(row []string) (pairs grid) {
	for column, cell := range row {
		pairs = append(pairs, []string{l.rows[0][column], cell})
	}
	return pairs
}
