package replaycmd

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progressLine shows the progress of a replay: a line that is updated on a terminal, a line
// every replayEvery elsewhere. It implements replay.Progress.
type progressLine struct {
	mu    sync.Mutex
	out   io.Writer
	live  bool
	began time.Time
	shown time.Time
	kinds map[history.Kind]string
	layer string
	// width of the current line on the terminal.
	width int
}

const replayEvery = 2 * time.Second

func newProgress(ui *terminal.UI) *progressLine {
	return &progressLine{out: ui.Stderr, live: ui.Live, began: time.Now(), kinds: make(map[history.Kind]string)}
}

// Objects reports how many objects of a kind are done.
func (p *progressLine) Objects(k history.Kind, done, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kinds[k] = fmt.Sprintf("%s %d/%d", k, done, total)
	p.show(false)
}

// Layer reports the processed layer. The last one is always shown.
func (p *progressLine) Layer(layer, last wire.LayerID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.layer = fmt.Sprintf("layer %d/%d", layer, last)
	p.show(layer == last)
}

// show writes the line if it is due. The caller must hold the lock.
func (p *progressLine) show(always bool) {
	every := replayEvery
	if p.live {
		every = progress.LiveEvery
	}
	now := time.Now()
	if !always && now.Sub(p.shown) < every {
		return
	}
	p.shown = now
	parts := []string{fmt.Sprintf("%6.1fs", now.Sub(p.began).Seconds())}
	if p.layer != "" {
		parts = append(parts, p.layer)
	}
	for _, k := range history.Kinds() {
		if s := p.kinds[k]; s != "" {
			parts = append(parts, s)
		}
	}
	line := strings.Join(parts, "  ")
	if !p.live {
		fmt.Fprintln(p.out, line)
		return
	}
	p.clear()
	fmt.Fprint(p.out, line)
	p.width = len(line)
}

// clear clears the terminal's line.
func (p *progressLine) clear() {
	if p.width > 0 {
		fmt.Fprint(p.out, progress.ClearLine)
		p.width = 0
	}
}

// Notice writes a line immediately.
func (p *progressLine) Notice(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
	fmt.Fprintf(p.out, "%6.1fs  %s\n", time.Since(p.began).Seconds(), fmt.Sprintf(format, args...))
}

// close clears the line, for other output.
func (p *progressLine) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
}
