package terminal

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"
)

// minorColumns are the headers of the columns that a narrow terminal does not show; the first ones go first. A state,
// a note or an error is never among them.
var minorColumns = []string{
	"weight", "last reward", "lost income", "next deadline", "eligibilities", "rewarded", "CPU", "memory",
	"created", "path", "device", "grace period", "version", "measured", "verified", "nonces", "speed", "size", "room",
	"last 24 epochs", "projected", "phase shift", "cycle gap", "last proof", "schedule", "id", "lost", "units",
	"identities", "ends", "actor", "labels",
}

const (
	columnGap = 2
	// minWrapWidth is the width up to which a cell stays in one line, such as a time or an amount.
	minWrapWidth = 20
)

// Align aligns the cells of lines, which tabs separate. If width is positive, it fits them into that many columns.
func Align(text string, width int) string {
	if width <= 0 {
		return pad(text)
	}
	var fitted strings.Builder
	var rows grid
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		beginsNewTable := len(rows) > 0 && len(cells) != len(rows[0])
		if beginsNewTable {
			fitted.WriteString(pad(rows.fit(width)))
			rows = nil
		}
		rows = append(rows, cells)
	}
	return fitted.String() + pad(rows.fit(width))
}

// pad replaces tabs with as many spaces as align the columns.
func pad(text string) string {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, columnGap, ' ', 0)
	fmt.Fprint(w, text)
	_ = w.Flush() // a Builder does not fail
	return out.String()
}

// grid has rows with the same number of cells.
type grid [][]string

// fit wraps cells. If that is not enough for a table with a header, it omits minor columns, or else lists each row.
func (g grid) fit(width int) string {
	if len(g) == 0 {
		return ""
	}
	widths, fits := g.widths(width)
	// Rows with few columns, or with an empty first cell, are taken for labelled values and not for a table.
	hasHeader := len(g[0]) > 3 && g[0][0] != ""
	if fits || !hasHeader {
		return g.wrap(widths)
	}
	fewer := g
	for _, name := range minorColumns {
		if column := slices.Index(fewer[0], name); column > 0 { // the first column names the row
			fewer = fewer.without(column)
			if widths, fits := fewer.widths(width); fits {
				return fewer.wrap(widths) + "(-o wide shows more columns)\n"
			}
		}
	}
	return g.asLists(width)
}

// without returns a copy that lacks a column.
func (g grid) without(column int) (fewer grid) {
	for _, row := range g {
		fewer = append(fewer, slices.Concat(row[:column], row[column+1:]))
	}
	return fewer
}

// asLists returns each row as a list, with the header of each cell beside it.
func (g grid) asLists(width int) string {
	var list strings.Builder
	for _, row := range g[1:] {
		var pairs grid
		for i, cell := range row {
			pairs = append(pairs, []string{g[0][i], cell})
		}
		list.WriteString(pairs.fit(width) + "\n")
	}
	return list.String()
}

// widths narrows the widest columns until the rows fit, but breaks no word.
func (g grid) widths(width int) (widths []int, fits bool) {
	columns := len(g[0])
	longestCell := make([]int, columns)
	narrowest := make([]int, columns)
	for _, row := range g {
		for i, cell := range row {
			longestCell[i] = max(longestCell[i], utf8.RuneCountInString(cell))
			narrowest[i] = max(narrowest[i], minWrapWidth, LongestWord(cell))
		}
	}
	widths = make([]int, columns)
	for limit := width; limit > 0 && !fits; limit-- {
		total := columnGap * (columns - 1)
		for i := range widths {
			widths[i] = min(longestCell[i], max(narrowest[i], limit))
			total += widths[i]
		}
		fits = total <= width
	}
	return widths, fits
}

// wrap continues long cells in further lines.
func (g grid) wrap(widths []int) string {
	var out strings.Builder
	for _, row := range g {
		var lines grid
		for i, cell := range row {
			for n, part := range Wrap(cell, widths[i]) {
				if n == len(lines) {
					lines = append(lines, make([]string, len(row)))
				}
				lines[n][i] = part
			}
		}
		for _, cells := range lines {
			out.WriteString(strings.Join(cells, "\t") + "\n")
		}
	}
	return out.String()
}

// Wrap returns at least one line. A word that is longer than width has a line of its own.
func Wrap(text string, width int) (lines []string) {
	var line string
	for word := range strings.FieldsSeq(text) {
		if line != "" && utf8.RuneCountInString(line+word) >= width {
			lines = append(lines, line)
			line = ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	return append(lines, line)
}

// LongestWord returns the number of characters of the longest word in a text.
func LongestWord(text string) (n int) {
	for word := range strings.FieldsSeq(text) {
		n = max(n, utf8.RuneCountInString(word))
	}
	return n
}
