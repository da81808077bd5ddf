package liveview

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Size is the room for a view. The zero value is no limit.
type Size struct{ Width, Height int }

// Rows returns how many rows some lines take. The terminal continues a long line in further rows.
func (s Size) Rows(lines ...string) (rows int) {
	for _, line := range lines {
		rows++
		if length := utf8.RuneCountInString(line); s.Width > 0 && length > s.Width {
			rows += (length - 1) / s.Width
		}
	}
	return rows
}

// Fits reports whether there is room for some lines.
func (s Size) Fits(lines []string) bool { return s == Size{} || s.Rows(lines...) <= s.Height }

// Without returns the room that remains beside some rows. It has at least one row.
func (s Size) Without(rows int) Size {
	if s == (Size{}) {
		return s
	}
	return Size{Width: s.Width, Height: max(s.Height-rows, 1)}
}

// Shorten returns the first lines for which there is room, and then a line that counts the others.
func (s Size) Shorten(lines []string) []string {
	if s.Fits(lines) {
		return lines
	}
	kept := 0
	for rows := s.Rows(lines[0]); rows < s.Height; rows += s.Rows(lines[kept]) {
		kept++
	}
	return append(slices.Clone(lines[:kept]), cut(fmt.Sprintf("… and %s",
		english.Plural(len(lines)-kept, "more line", "")), s.Width))
}

// SplitLines returns the lines of a text that ends with a line break.
func SplitLines(text string) []string { return strings.Split(strings.TrimSuffix(text, "\n"), "\n") }

// adviceHint follows problems that are shown without their advice.
const adviceHint = `"smeshery status" says what to do`

// Findings returns the problems and the notices, or that all is well. It shows as many problems with their advice as
// there is room for, the worst first. Each other problem has one line.
func Findings(problems, notices []*pb.Problem, room Size) []string {
	if len(problems) == 0 && len(notices) == 0 {
		return []string{cut(render.AllIsWell, room.Width)}
	}
	for detailed := len(problems); ; detailed-- {
		lines := findingLines(problems, notices, detailed, room.Width)
		if room.Fits(lines) || detailed == 0 {
			return room.Shorten(lines)
		}
	}
}

func findingLines(problems, notices []*pb.Problem, detailed, width int) (lines []string) {
	if detailed > 0 {
		table := terminal.NewTable(width)
		for _, p := range problems[:detailed] {
			render.Problem(table, p)
		}
		lines = SplitLines(table.Text())
	}
	brief := func(label, text string) {
		lines = append(lines, cut(printable(fmt.Sprintf("%-8s  %s", label, text)), width))
	}
	for _, p := range problems[detailed:] {
		brief(render.Severity(p), problemText(p))
	}
	if detailed < len(problems) {
		brief("", adviceHint)
	}
	for _, notice := range notices {
		brief("notice", problemText(notice))
	}
	return lines
}
