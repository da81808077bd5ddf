package terminal

import (
	"fmt"
	"regexp"
	"strings"
	"text/tabwriter"
	"unicode/utf8"
)

const (
	columnGap = 2
	// minWrapWidth is the width up to which a cell stays in one line, such as an amount.
	minWrapWidth = 20
)

// align aligns the cells of lines, which tabs separate. If width is positive, it fits them into that many columns.
func align(text string, width int) string {
	if width <= 0 {
		return pad(text)
	}
	var fitted strings.Builder
	var rows grid
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		beginsNewGrid := len(rows) > 0 && len(cells) != len(rows[0])
		if beginsNewGrid {
			fitted.WriteString(rows.fit(width))
			rows = nil
		}
		rows = append(rows, cells)
	}
	return fitted.String() + rows.fit(width)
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

// join returns a line for each row, with tabs between its cells.
func (g grid) join() string {
	var text strings.Builder
	for _, row := range g {
		text.WriteString(strings.Join(row, "\t") + "\n")
	}
	return text.String()
}

// fit wraps the cells. A word or a command that has no room in the last column overflows, but the other lines do not.
func (g grid) fit(width int) string {
	if len(g) == 0 {
		return ""
	}
	widths, fits := g.widths(width)
	if !fits {
		last := len(widths) - 1
		room := width
		for _, taken := range widths[:last] {
			room -= taken + columnGap
		}
		widths[last] = max(room, minWrapWidth)
	}
	var text strings.Builder
	for _, row := range g {
		text.WriteString(wrapRow(row, widths))
	}
	return text.String()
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

// wrapRow returns the lines of a row, in which long cells are continued.
func wrapRow(row []string, widths []int) string {
	var wrapped grid
	for column, cell := range row {
		for n, piece := range Wrap(cell, widths[column]) {
			if n == len(wrapped) {
				wrapped = append(wrapped, make([]string, len(row)))
			}
			wrapped[n][column] = piece
		}
	}
	var text strings.Builder
	for _, cells := range wrapped {
		var line strings.Builder
		for column, cell := range cells {
			fmt.Fprintf(&line, "%-*s", widths[column]+columnGap, cell)
		}
		text.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
	return text.String()
}

// unbreakable matches a word. A text in backquotes and a command in double quotes count as a part of one word, because
// a reader could not copy a command with a line break. So does a time with its zone.
var unbreakable = regexp.MustCompile("(?:`[^`\n]+`|" + quotedCommand + "|" + timeWithZone + `|\S)+`)

const (
	quotedCommand = `"(?:smeshery|kubectl|chown) (?:\\'|'[^'\n]*'|[^"\n])+"`
	timeWithZone  = `\d{4}-\d\d-\d\d \d\d:\d\d:\d\d [A-Z+-]`
)

// Wrap returns at least one line. A word or a command that is longer than width has a line of its own.
func Wrap(text string, width int) (wrapped []string) {
	var line string
	for _, word := range unbreakable.FindAllString(text, -1) {
		if line != "" && utf8.RuneCountInString(line+word) >= width {
			wrapped = append(wrapped, line)
			line = ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	return append(wrapped, line)
}

// LongestWord returns the number of characters of the longest word or command in a text.
func LongestWord(text string) (n int) {
	for _, word := range unbreakable.FindAllString(text, -1) {
		n = max(n, utf8.RuneCountInString(word))
	}
	return n
}
