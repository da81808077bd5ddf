package liveview

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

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

// size returns the size of the terminal, 80x24 if it is unknown.
func (s *Screen) size() (width, height int) {
	width, height, err := term.GetSize(s.Terminal)
	sizeIsUnknown := err != nil || width == 0 || height == 0
	if sizeIsUnknown {
		return 80, 24
	}
	return width, height
}

// Repaint shows a text that changes, every interval until ctx ends: in place on a terminal, and
// one below the other elsewhere.
func Repaint(ctx context.Context, s Screen, interval time.Duration, text func(context.Context) string) error {
	v := New(s)
	defer v.Close()
	for range actor.Every(ctx, interval) {
		now := text(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := v.paint(now); err != nil {
			return err
		}
	}
	return nil
}

func (v *View) paint(text string) error {
	if v.screen.Terminal < 0 {
		_, err := io.WriteString(v.screen.Out, text+"\n")
		return err
	}
	width, height := v.screen.size()
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	for i, line := range lines {
		lines[i] = line[:min(len(line), width-1)]
	}
	return v.replace(lines[:min(len(lines), height-1)], height)
}

// View is the current content of a screen.
type View struct {
	screen Screen
	before *pb.Status
	// lines is the number of lines that the view has on the terminal.
	lines int
}

// New returns an empty view. Close it after the last Show.
func New(s Screen) *View { return &View{screen: s} }

// Show shows a status.
func (v *View) Show(now *pb.Status) error {
	if v.screen.Terminal >= 0 {
		width, height := v.screen.size()
		return v.replace(Render(now, width, height-1), height)
	}
	lines := Lines(v.before, now)
	v.before = now
	for _, line := range lines {
		if _, err := fmt.Fprintf(v.screen.Out, "%s %s\n", timeOfDay(now.Time), line); err != nil {
			return err
		}
	}
	return nil
}

// replace writes lines in the place of those before.
func (v *View) replace(lines []string, height int) error {
	var b strings.Builder
	b.WriteString(up(min(v.lines, height-1)))
	for _, line := range lines {
		b.WriteString(line + "\x1b[K\n")
	}
	b.WriteString("\x1b[J")
	v.lines = len(lines)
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
