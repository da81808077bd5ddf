package liveview

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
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
	if err != nil || width == 0 || height == 0 {
		return 80, 24
	}
	return width, height
}

// How often the state is read, and the delay after an event, to batch following ones.
const (
	pollInterval = time.Second
	eventDelay   = 150 * time.Millisecond
)

// Repaint shows a text that changes, every interval until ctx ends: in place on a terminal, and
// one below the other elsewhere.
func Repaint(ctx context.Context, s Screen, interval time.Duration, text func(context.Context) string) error {
	v := &view{screen: s}
	defer v.end()
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		now := text(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := v.paint(now); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (v *view) paint(text string) error {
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

// Show shows the network until ctx ends.
func Show(ctx context.Context, w *Watcher, s Screen) error {
	following, stop := context.WithCancel(ctx)
	var follower sync.WaitGroup
	// Without events the state is still polled.
	follower.Go(func() { _ = w.Follow(following) })
	defer follower.Wait()
	defer stop()
	v := &view{screen: s}
	defer v.end()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		state := w.Read(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := v.show(state); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-w.Changed():
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(eventDelay):
			}
		}
	}
}

// view is the current content of the screen.
type view struct {
	screen Screen
	before *State
	// lines is the number of lines that the view has on the terminal.
	lines int
}

func (v *view) show(now *State) error {
	before := v.before
	if before == nil {
		before = &State{Clock: now.Clock, LayersPerEpoch: now.LayersPerEpoch}
	}
	// While the database is unavailable, show the last known values.
	if now.Problem != "" {
		now.Identities, now.Layers, now.Balance = before.Identities, before.Layers, before.Balance
	}
	v.before = now
	if v.screen.Terminal < 0 {
		for _, line := range Lines(before, now) {
			if _, err := fmt.Fprintf(v.screen.Out, "%s %s\n", now.Now.Local().Format("15:04:05"), line); err != nil {
				return err
			}
		}
		return nil
	}
	width, height := v.screen.size()
	return v.replace(Render(now, width, height-1), height)
}

// replace writes lines in the place of those before.
func (v *view) replace(lines []string, height int) error {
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

// end shows the cursor again.
func (v *view) end() {
	if v.screen.Terminal >= 0 {
		_, _ = io.WriteString(v.screen.Out, "\x1b[?25h")
	}
}
