package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/app/tools/snapshot"
)

// steps shows the progress of snapshot commands: on a terminal as a line for each step that is updated,
// elsewhere as a line every plainEvery. One goroutine at a time may use it.
type steps struct {
	out  io.Writer
	live bool
	step string
	// first is the progress with which the step began, which is not 0 if it was resumed.
	first, done, total int64
	began, shown       time.Time
	// stale: the last line is not the latest progress.
	stale bool
}

const stepsWidth = 20

func newSteps(e *env) *steps { return &steps{out: e.stderr, live: e.terminal} }

// show implements snapshot.Progress.
func (b *steps) show(step string, done, total int64) {
	now := time.Now()
	if step != b.step {
		b.close()
		b.step, b.first, b.began, b.shown = step, done, now, time.Time{}
	}
	b.done, b.total, b.stale = done, total, true
	if since := now.Sub(b.shown); since >= plainEvery || b.live && since >= liveEvery {
		b.write(now)
	}
}

func (b *steps) write(now time.Time) {
	if b.shown, b.stale = now, false; b.live {
		fmt.Fprint(b.out, "\r\x1b[K", b.line(now))
	} else {
		fmt.Fprintln(b.out, b.line(now))
	}
}

func (b *steps) line(now time.Time) string {
	shift, unit := 0, ""
	if b.step == snapshot.Downloading || b.step == snapshot.Decompressing || b.step == snapshot.Compressing {
		shift, unit = 20, " MiB"
	}
	switch {
	case b.total <= 0 && b.done == 0:
		return b.step
	case b.total <= 0:
		return fmt.Sprintf("%-21s %d%s", b.step, b.done>>shift, unit)
	}
	share := min(1, float64(b.done)/float64(b.total))
	filled := int(share * stepsWidth)
	line := fmt.Sprintf("%-21s [%s%s] %3d%% %d/%d%s", b.step, strings.Repeat("#", filled),
		strings.Repeat(".", stepsWidth-filled), int(share*100), b.done>>shift, b.total>>shift, unit)
	if took := now.Sub(b.began); took >= time.Second && b.done > b.first && b.done < b.total {
		left := time.Duration(float64(took) * float64(b.total-b.done) / float64(b.done-b.first))
		line += fmt.Sprintf(", %v left", left.Round(time.Second))
	}
	return line
}

// close ends the line of the current step.
func (b *steps) close() {
	if b.step != "" && b.stale {
		b.write(time.Now())
	}
	if b.step != "" && b.live {
		fmt.Fprintln(b.out)
	}
	b.step = ""
}
