package cli

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
)

const (
	// How often the line is written, on a terminal and elsewhere.
	liveEvery  = 100 * time.Millisecond
	plainEvery = 10 * time.Second
	barWidth   = 20
	clearLine  = "\r\x1b[K"
)

// bar shows the progress of a command: on a terminal as a line for each step that is updated, elsewhere as a line
// every plainEvery. It is safe for concurrent use.
type bar struct {
	*env
	mu   sync.Mutex
	step string
	// first is the progress with which the step began, which is not 0 if it was resumed.
	first, done, total, itemSize int64
	began, shown                 time.Time
	// open: the last line is unfinished, or is not the latest progress.
	open bool
}

func newBar(e *env) *bar { return &bar{env: e} }

// show records the progress of a step. total is 0 if it is unknown, and itemSize if what is counted is no data.
func (b *bar) show(step string, done, total, itemSize int64) {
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
	case b.terminal && since >= liveEvery:
		b.shown = time.Now()
		fmt.Fprint(b.stderr, clearLine, b.line())
	case since >= plainEvery:
		b.finish()
	}
}

// close ends the line, for other output.
func (b *bar) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.finish()
}

func (b *bar) finish() {
	if !b.open {
		return
	}
	b.open = false
	b.shown = time.Now()
	if b.terminal {
		fmt.Fprint(b.stderr, clearLine)
	}
	fmt.Fprintln(b.stderr, b.line())
}

func (b *bar) amount(items int64) string {
	if b.itemSize == 0 {
		return fmt.Sprint(items)
	}
	return humanize.IBytes(uint64(items * b.itemSize))
}

func (b *bar) line() string {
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
