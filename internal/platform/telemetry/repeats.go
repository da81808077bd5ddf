package telemetry

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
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

// Repeats follows the warnings and errors of a process. It keeps a repeated message from flooding the log, and finds
// the work that fails again and again: a message that keeps coming with the attribute KeyErr. So an error that an
// adversary can cause at will is logged with KeyReason instead. Repeats is safe for concurrent use. Nil has no events.
type Repeats struct {
	mu     sync.Mutex
	events map[event]*history
}

// event is a message of a service. The process itself is the service "process".
type event struct{ service, message string }

var excess = event{message: "further messages"}

type history struct {
	lines       *rate.Limiter
	suppressed  int
	lastLogged  time.Time
	lastFailure Failure
	failures    streak
}

// RepeatsOf returns the repeats of a logger from NewLogger, or derived from one; nil for other loggers.
func RepeatsOf(log *slog.Logger) *Repeats {
	if h, ok := log.Handler().(*leveled); ok {
		return h.repeats
	}
	return nil
}

type libraryKey struct{}

// FromLibrary marks the context of a record that a library has made. Its errors are no failures of our work.
func FromLibrary(ctx context.Context) context.Context {
	return context.WithValue(ctx, libraryKey{}, true)
}

// observe notes a record, and reports whether it may be written. It then also returns how many before it were not.
func (r *Repeats) observe(ctx context.Context, service string, record *slog.Record) (write bool, suppressed int) {
	var failure Failure
	if ctx.Value(libraryKey{}) == nil {
		failure = failureOf(record)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.historyOf(event{service, record.Message}, record.Time)
	h.lastLogged = record.Time
	if failure.Text != "" {
		h.lastFailure = failure
		h.failures.add(record.Time)
	}
	if !h.lines.AllowN(record.Time, 1) {
		h.suppressed++
		return false, 0
	}
	suppressed = h.suppressed
	h.suppressed = 0
	return true, suppressed
}

// historyOf adds the event if it is new. The caller holds r.mu.
func (r *Repeats) historyOf(e event, now time.Time) *history {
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

// LastFailure returns the newest error that a service has logged after a time, with a message that matches; zero if
// there is none. An empty service stands for all.
func (r *Repeats) LastFailure(service string, after time.Time, matches func(message string) bool) (last Failure) {
	if r == nil {
		return last
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	newest := after
	for e, h := range r.events {
		isOfService := service == "" || e.service == service
		isNewer := h.lastFailure.Text != "" && h.lastLogged.After(newest)
		if isOfService && isNewer && matches(e.message) {
			newest = h.lastLogged
			last = h.lastFailure
		}
	}
	return last
}

var failingDesc = prometheus.NewDesc("smeshery_process_failing_seconds",
	"How long an operation has been failing repeatedly, by log message.",
	[]string{"component", "operation"}, nil)

// Describe implements prometheus.Collector.
func (*Repeats) Describe(ch chan<- *prometheus.Desc) { ch <- failingDesc }

// Collect implements prometheus.Collector.
func (r *Repeats) Collect(ch chan<- prometheus.Metric) {
	if r == nil {
		return
	}
	for e, lasted := range r.failing(time.Now()) {
		ch <- prometheus.MustNewConstMetric(failingDesc, prometheus.GaugeValue, lasted.Seconds(), e.service, e.message)
	}
}

// failing returns for how long each event has kept failing.
func (r *Repeats) failing(now time.Time) map[event]time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make(map[event]time.Duration)
	for e, h := range r.events {
		if lasted := h.failures.lasted(now, h.lastFailure.Class); lasted > 0 {
			all[e] = lasted
		}
	}
	return all
}
