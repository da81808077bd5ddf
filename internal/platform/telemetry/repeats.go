package telemetry

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// A warning or an error is written burstLines times at once, and then once in each lineInterval.
	burstLines   = 30
	lineInterval = 30 * time.Second
	// keySuppressed is the number of equal messages that were not written since the last one.
	keySuppressed = "suppressed"

	// maxEvents bounds the memory. Only libraries make messages without end, and the excess shares one limit.
	maxEvents = 1024
	// forgetAfter is how long an event is remembered after it was last logged.
	forgetAfter = 15 * time.Minute
)

// repeats keeps a repeated warning or error from flooding the log. It is safe for concurrent use.
type repeats struct {
	mu     sync.Mutex
	events map[event]*history
}

// event is a message of a service. The process itself is the service "process".
type event struct{ service, message string }

var excess = event{message: "further messages"}

type history struct {
	lines      *rate.Limiter
	suppressed int
	lastLogged time.Time
}

// observe notes a record, and reports whether it may be written. It then also returns how many before it were not.
func (r *repeats) observe(service string, record *slog.Record) (write bool, suppressed int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.historyOf(event{service, record.Message}, record.Time)
	h.lastLogged = record.Time
	if !h.lines.AllowN(record.Time, 1) {
		h.suppressed++
		return false, 0
	}
	suppressed = h.suppressed
	h.suppressed = 0
	return true, suppressed
}

// historyOf adds the event if it is new. The caller holds r.mu.
func (r *repeats) historyOf(e event, now time.Time) *history {
	if r.events[e] == nil && len(r.events) >= maxEvents {
		maps.DeleteFunc(r.events, func(_ event, h *history) bool { return now.Sub(h.lastLogged) > forgetAfter })
	}
	if r.events[e] == nil && len(r.events) >= maxEvents {
		e = excess
	}
	if r.events[e] == nil {
		r.events[e] = &history{lines: rate.NewLimiter(rate.Every(lineInterval), burstLines)}
	}
	return r.events[e]
}
