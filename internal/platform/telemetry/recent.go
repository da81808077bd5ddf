package telemetry

import (
	"log/slog"
	"slices"
	"sync"
)

// recentPage is the size of each of the two pages of a recentLog. That is about 1,500 lines.
const recentPage = 256 << 10

// recentLog stores the last lines of a log, because a process cannot read back what it has written to a pipe.
type recentLog struct {
	mu           sync.Mutex
	older, newer []byte
}

// Write stores one line, and drops the older page when the newer page is full.
func (r *recentLog) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newer == nil { // allocated at once, so that the heap of a quiet process does not grow for weeks
		r.older = make([]byte, 0, recentPage)
		r.newer = make([]byte, 0, recentPage)
	}
	if len(r.newer)+len(line) > recentPage {
		r.older, r.newer = r.newer, r.older[:0]
	}
	r.newer = append(r.newer, line[:min(len(line), recentPage)]...)
	return len(line), nil
}

// RecentLines returns the last lines of a logger from NewLogger, or derived from one; nil for other loggers.
func RecentLines(log *slog.Logger) []byte {
	h, ok := log.Handler().(*leveled)
	if !ok {
		return nil
	}
	h.recent.mu.Lock()
	defer h.recent.mu.Unlock()
	return slices.Concat(h.recent.older, h.recent.newer)
}
