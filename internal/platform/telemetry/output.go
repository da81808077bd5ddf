package telemetry

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// outputLimit is how many bytes may wait for a reader. That is about 20,000 lines of a log.
	outputLimit = 4 << 20
	// flushTimeout is how long the end of a process waits for the reader of its last lines.
	flushTimeout = time.Second
)

// droppedLines counts for all Outputs, because a process has only one log.
var droppedLines atomic.Uint64

// DroppedLines returns the metric of the lines that the Outputs of this process have dropped.
func DroppedLines() prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "smeshery_process_log_lines_dropped_total",
		Help: "Log lines dropped because the log reader or disk was too slow.",
	}, func() float64 { return float64(droppedLines.Load()) })
}

// DroppedCount returns the value of that metric.
func DroppedCount() uint64 { return droppedLines.Load() }

// Output is a writer that never blocks. A pipe that nobody reads, or a disk that hangs, would otherwise stop each
// goroutine that logs. It queues the lines, and drops and counts those for which the queue has no room. It is safe for
// concurrent use.
type Output struct {
	to io.Writer

	mu    sync.Mutex
	queue [][]byte
	// bytes is the size of the lines that are queued or being written.
	bytes int
	// drained is closed when the goroutine that writes the queue ends. It is nil while there is no such goroutine.
	drained chan struct{}
}

// NewOutput returns an Output that writes to w. Call Flush before the process ends.
func NewOutput(w io.Writer) *Output { return &Output{to: w} }

// Write queues or drops one line. It never fails.
func (o *Output) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.bytes+len(line) > outputLimit {
		droppedLines.Add(1)
		return len(line), nil
	}
	o.queue = append(o.queue, append([]byte{}, line...))
	o.bytes += len(line)
	if o.drained == nil {
		drained := make(chan struct{})
		o.drained = drained
		new(actor.Group).Spawn(func() {
			defer close(drained)
			o.drain()
		})
	}
	return len(line), nil
}

// drain writes lines until the queue is empty. Each line gets a call of its own, so that the lines of processes that
// share a pipe do not mix.
func (o *Output) drain() {
	for line := o.next(0); line != nil; line = o.next(len(line)) {
		if _, err := o.to.Write(line); err != nil {
			droppedLines.Add(1)
		}
	}
}

// next frees the room of the bytes that were written, and takes the next line from the queue. If there is none, it
// returns nil, and leaves it to the next Write to start another goroutine.
func (o *Output) next(written int) []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.bytes -= written
	if len(o.queue) == 0 {
		o.queue = nil
		o.drained = nil
		return nil
	}
	line := o.queue[0]
	o.queue = o.queue[1:]
	return line
}

// Flush waits for a second at most, and reports whether the queued lines were written.
func (o *Output) Flush() bool {
	o.mu.Lock()
	drained := o.drained
	o.mu.Unlock()
	if drained == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	select {
	case <-drained:
		return true
	case <-ctx.Done():
		return false
	}
}
