package progress

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// How often the line is written, on a terminal and elsewhere.
	LiveEvery  = 100 * time.Millisecond
	plainEvery = 10 * time.Second
	barWidth   = 20
	// ClearLine erases the current line of a terminal.
	ClearLine = "\r\x1b[K"
)

// Bar shows the progress of a command: on a terminal as a line for each step that is updated, elsewhere as a line
// every plainEvery. It is safe for concurrent use.
type Bar struct {
	*terminal.UI
	mu   sync.Mutex
	step string
	// first is the progress with which the step began, which is not 0 if it was resumed.
	first, done, total, itemSize int64
	began, shown                 time.Time
	// open: the last line is unfinished, or is not the latest progress.
	open bool
}

// NewBar returns a bar that has shown nothing yet.
func NewBar(ui *terminal.UI) *Bar { return &Bar{UI: ui} }

// Show records the progress of a step. total is 0 if it is unknown, and itemSize if what is counted is no data.
func (b *Bar) Show(step string, done, total, itemSize int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if step != b.step {
		b.finish()
		b.step = step
		b.first = done
		b.began = time.Now()
		b.shown = time.Time{}
	}
	b.done = done
	b.total = total
	b.itemSize = itemSize
	b.open = true
	switch since := time.Since(b.shown); {
	case b.Live && since >= LiveEvery:
		b.shown = time.Now()
		fmt.Fprint(b.Stderr, ClearLine, b.line())
	case since >= plainEvery:
		b.finish()
	}
}

// Close ends the line, for other output.
func (b *Bar) Close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.finish()
}

func (b *Bar) finish() {
	if !b.open {
		return
	}
	b.open = false
	b.shown = time.Now()
	if b.Live {
		fmt.Fprint(b.Stderr, ClearLine)
	}
	fmt.Fprintln(b.Stderr, b.line())
}

func (b *Bar) amount(items int64) string {
	if b.itemSize == 0 {
		return fmt.Sprint(items)
	}
	return humanize.IBytes(uint64(items * b.itemSize))
}

func (b *Bar) line() string {
	switch {
	case b.total <= 0 && b.done == 0:
		return b.step
	case b.total <= 0:
		return fmt.Sprintf("%-21s %s", b.step, b.amount(b.done))
	}
	share := min(max(float64(b.done)/float64(b.total), 0), 1)
	filled := int(share * barWidth)
	line := fmt.Sprintf("%-21s [%s%s] %3d%% %s/%s", b.step, strings.Repeat("#", filled),
		strings.Repeat(".", barWidth-filled), int(share*100), b.amount(b.done), b.amount(b.total))
	if took := time.Since(b.began).Seconds(); took >= 1 && b.done > b.first {
		speed := float64(b.done-b.first) / took
		if speed >= 1 {
			line += fmt.Sprintf(", %s/s", b.amount(int64(speed)))
		}
		if b.done < b.total {
			line += fmt.Sprintf(", %v left", time.Duration(float64(b.total-b.done)/speed)*time.Second)
		}
	}
	return line
}

// Begun reports whether any progress has been shown.
func (b *Bar) Begun() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.step != ""
}

// ShowPass shows first the proofs of work of a pass, and then its way through size bytes.
func (b *Bar) ShowPass(p postdata.Pass, size uint64) {
	nonces := fmt.Sprintf(" for nonces %d to %d", p.Start, p.End-1)
	if groups := int64(p.End-p.Start) / post.NoncesPerGroup; int64(p.Solved) < groups {
		b.Show("proofs of work"+nonces, int64(p.Solved), groups, 0)
	} else {
		b.Show("reading"+nonces, int64(p.Scanned), int64(size), 1)
	}
}
