package simulation

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

// note is an event of a node, which is formatted only if it is printed.
type note struct {
	node *node
	slog.Record
}

// notebook has the last events and the first failure of a network. It is safe for concurrent use.
type notebook struct {
	mu      sync.Mutex
	notes   []note
	failure string
	// failed is the number of hare sessions without a result.
	agreed, failed int
}

// maxNotes is the least number of events that are printed with a failure.
const maxNotes = 300

func (w *network) text(n *note) string {
	layer := w.calendar.LayerAt(n.Time)
	text := fmt.Sprintf("%v+%v %v: %s", layer, n.Time.Sub(w.calendar.Start(layer)).Round(time.Millisecond), n.node,
		n.Message)
	for attr := range n.Attrs {
		text += " " + attr.String()
	}
	return text
}

func (w *network) record(n note) {
	w.book.mu.Lock()
	defer w.book.mu.Unlock()
	switch n.Message {
	case "hare output agreed":
		w.book.agreed++
	case "hare failed":
		w.book.failed++
	}
	if *trace {
		w.t.Log(w.text(&n))
		return
	}
	if len(w.book.notes) == 2*maxNotes {
		w.book.notes = append(w.book.notes[:0], w.book.notes[maxNotes:]...)
	}
	if w.book.failure == "" {
		w.book.notes = append(w.book.notes, n)
	}
}

// log records an event of the simulation.
func (w *network) log(n *node, format string, args ...any) {
	w.record(note{n, slog.NewRecord(time.Now(), slog.LevelInfo, fmt.Sprintf(format, args...), 0)})
}

// check records a failure, with which the test ends after the layer. Any goroutine may call it.
func (w *network) check(ok bool, n *node, format string, args ...any) {
	if ok {
		return
	}
	w.book.mu.Lock()
	defer w.book.mu.Unlock()
	if w.book.failure == "" {
		w.book.failure = fmt.Sprintf("layer %v, %v: ", w.calendar.LayerAt(time.Now()), n) + fmt.Sprintf(format, args...)
	}
}

// fail ends the test.
func (w *network) fail(n *node, format string, args ...any) {
	w.t.Helper()
	w.check(false, n, format, args...)
	w.report()
}

// report ends the test if something has failed, with all that is needed to repeat it.
func (w *network) report() {
	w.t.Helper()
	w.book.mu.Lock()
	failure, notes := w.book.failure, w.book.notes
	w.book.mu.Unlock()
	if failure == "" {
		return
	}
	for i := range notes {
		w.t.Log(w.text(&notes[i]))
	}
	w.explain()
	w.t.Fatalf("seed %d, %s\nrepeat with: go test ./internal/testutil/simulation -run %s "+
		"-first %d -seeds 1 -trace -count 10 -failfast", w.seed, failure, w.t.Name(), w.seed)
}

// journal is the log of a process (slog.Handler). An error in it fails the test: no fault of the
// simulation is one that a node cannot handle.
type journal struct{ *process }

// Enabled implements slog.Handler.
func (j journal) Enabled(_ context.Context, level slog.Level) bool {
	return j.ctx.Err() == nil && (*trace || level >= slog.LevelInfo)
}

// Handle implements slog.Handler.
func (j journal) Handle(_ context.Context, r slog.Record) error {
	n := note{j.node, r.Clone()}
	j.net.record(n)
	if r.Level >= slog.LevelError {
		j.net.check(false, j.node, "error in the log: %s", j.net.text(&n))
	}
	return nil
}

// WithAttrs implements slog.Handler.
func (j journal) WithAttrs([]slog.Attr) slog.Handler { return j }

// WithGroup implements slog.Handler.
func (j journal) WithGroup(string) slog.Handler { return j }
