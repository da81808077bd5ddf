package liveview

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Screen is the output of the view.
type Screen struct {
	Out io.Writer
	// Terminal is the file descriptor of Out if it is a terminal. If negative, lines are
	// written instead of a view.
	Terminal int
}

// size returns the room for a view, which leaves a row for the cursor. It assumes 80x24 if the terminal does not report
// its size. A file has no limit.
func (s *Screen) size() Size {
	if s.Terminal < 0 {
		return Size{}
	}
	width, height, err := term.GetSize(s.Terminal)
	if sizeIsUnknown := err != nil || width == 0 || height < 2; sizeIsUnknown {
		width = 80
		height = 24
	}
	return Size{Width: width, Height: height - 1}
}

// Repaint shows a view every interval until ctx ends: in place on a terminal, and elsewhere one below the other,
// whenever it has changed.
func Repaint(ctx context.Context, s Screen, interval time.Duration, view func(context.Context, Size) []string) error {
	v := New(s)
	defer v.Close()
	var before []string
	for range actor.Every(ctx, interval) {
		size := s.size()
		now := view(ctx, size)
		var err error
		switch {
		case ctx.Err() != nil:
			return nil
		case s.Terminal >= 0:
			err = v.replace(size.Shorten(now), size)
		case !slices.Equal(now, before):
			_, err = io.WriteString(s.Out, strings.Join(now, "\n")+"\n\n")
		}
		if err != nil {
			return err
		}
		before = now
	}
	return nil
}

// View is the current content of a screen.
type View struct {
	screen Screen
	before *pb.Status
	// rows is the number of rows that the view has on the terminal.
	rows int
}

// New returns an empty view. Close it after the last Show.
func New(s Screen) *View { return &View{screen: s} }

// Show shows a status.
func (v *View) Show(now *pb.Status) error {
	if v.screen.Terminal >= 0 {
		size := v.screen.size()
		return v.replace(Render(now, size), size)
	}
	lines := Lines(v.before, now)
	v.before = now
	for _, line := range lines {
		if _, err := fmt.Fprintf(v.screen.Out, "%s %s\n", timeOfDay(now.Time, now.Time), line); err != nil {
			return err
		}
	}
	return nil
}

// replace writes lines in the place of those before.
func (v *View) replace(lines []string, size Size) error {
	const eraseRestOfRow, eraseBelow = "\x1b[K", "\x1b[J"
	var b strings.Builder
	b.WriteString(up(min(v.rows, size.Height)))
	for _, line := range lines {
		b.WriteString(line)
		// After a full row the cursor is still on the last character, which must not be erased.
		if fillsRow := line != "" && utf8.RuneCountInString(line)%size.Width == 0; !fillsRow {
			b.WriteString(eraseRestOfRow)
		}
		b.WriteString("\n")
	}
	b.WriteString(eraseBelow)
	v.rows = size.Rows(lines...)
	_, err := io.WriteString(v.screen.Out, b.String())
	return err
}

// up moves the cursor n lines up, and hides it.
func up(n int) string {
	if n == 0 {
		return "\x1b[?25l"
	}
	return fmt.Sprintf("\x1b[?25l\x1b[%dF", n)
}

// Close shows the cursor again.
func (v *View) Close() {
	if v.screen.Terminal >= 0 {
		_, _ = io.WriteString(v.screen.Out, "\x1b[?25h")
	}
}

// ScreenOf returns the output of the live view.
func ScreenOf(ui *terminal.UI) Screen {
	s := Screen{Out: ui.Stdout, Terminal: -1}
	if f, ok := ui.Stdout.(*os.File); ok && terminal.IsTerminal(f) {
		s.Terminal = int(f.Fd())
	}
	return s
}
