package gpuworker

import (
	"errors"
	"log/slog"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Reason is why a server was dropped.
type Reason string

// Reasons.
const (
	// Unreachable: it accepts no connection, or one side refuses the other's certificate.
	Unreachable Reason = "unreachable"
	// Failed: it reported an error, sent an invalid message, or disconnected while it had a range.
	Failed Reason = "failed"
	// Stalled: a heartbeat or a range did not arrive in time.
	Stalled Reason = "stalled"
	// Wrong: it returned a wrong label, or hides VRF nonces.
	Wrong Reason = "wrong_labels"
)

var (
	// workerBackoff is for all reasons but Wrong.
	workerBackoff = actor.Backoff{Initial: 5 * time.Second, Max: time.Minute, ResetAfter: time.Minute}
	// wrongBackoff ends, because the address may be given to another machine.
	wrongBackoff = actor.Backoff{Initial: time.Hour, Max: time.Hour}
)

// Errors that decide a Reason.
var (
	errWrong     = errors.New("wrong labels")
	errOvertaken = errors.New("the other workers are waiting for its range")
)

func reasonOf(err error) Reason {
	network, ok := errors.AsType[net.Error](err)
	switch {
	case errors.Is(err, errWrong):
		return Wrong
	case ok && network.Timeout(), errors.Is(err, errOvertaken):
		return Stalled
	}
	return Failed
}

// Status is the state of a client's servers.
type Status struct {
	// Connected is the number of servers that streams are connected to.
	Connected int
	// Waiting is how long open streams have had no server.
	Waiting time.Duration
	// Dropped has the servers by address that are not used, or have been used again for less than a minute.
	Dropped map[string]Reason
}

// workers has what a client knows about servers.
type workers struct {
	log *slog.Logger

	mu      sync.Mutex
	all     map[string]*worker
	streams int
	// changed is when a stream or a session last began or ended.
	changed time.Time
	lastErr error
}

type worker struct {
	penalty penalty
	reason  Reason
	err     error
	// dropped is closed, and replaced, when the worker is dropped.
	dropped  chan struct{}
	sessions int
	used     time.Time
	// missingNonces is the number of VRF nonces that its labels since the last nonce should have had.
	missingNonces float64
}

func newWorkers(log *slog.Logger) *workers { return &workers{log: log, all: make(map[string]*worker)} }

// with calls f with the lock.
func (ws *workers) with(address string, f func(*worker)) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	w := ws.all[address]
	if w == nil {
		// Pods come and go, with new addresses.
		maps.DeleteFunc(ws.all, func(_ string, old *worker) bool {
			return old.sessions == 0 && time.Since(old.used) > 24*time.Hour
		})
		w = &worker{dropped: make(chan struct{})}
		ws.all[address] = w
	}
	w.used = time.Now()
	f(w)
}

// admit returns a channel that is closed when the server is dropped; nil if it is dropped at present.
func (ws *workers) admit(address string) (dropped <-chan struct{}) {
	ws.with(address, func(w *worker) {
		if !w.penalty.active() {
			dropped = w.dropped
		}
	})
	return dropped
}

// drop ends the sessions with a server, and prevents new ones for some time.
func (ws *workers) drop(address string, reason Reason, err error) {
	ws.with(address, func(w *worker) {
		newlyWrong := reason == Wrong && w.reason != Wrong
		if w.penalty.active() && !newlyWrong {
			return // all its connections fail together
		}
		backoff := workerBackoff
		if reason == Wrong {
			backoff = wrongBackoff
		}
		close(w.dropped)
		w.reason = reason
		w.err, ws.lastErr = err, err
		w.dropped = make(chan struct{})
		pause := w.penalty.add(backoff)
		ws.log.Warn("GPU worker dropped", "worker", address, telemetry.KeyReason, reason, telemetry.KeyErr, err,
			"retry", pause)
	})
}

func (ws *workers) noteFailedSearch(err error) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.lastErr = err
}

// LastError returns why a server was last dropped. For an empty address, it returns the last error of any server, or
// of the search for one.
func (c *Client) LastError(address string) error {
	c.workers.mu.Lock()
	defer c.workers.mu.Unlock()
	if w := c.workers.all[address]; w != nil {
		return w.err
	}
	return c.workers.lastErr
}

// distrusted reports whether a server is dropped for wrong labels.
func (ws *workers) distrusted(address string) (is bool) {
	ws.with(address, func(w *worker) { is = w.reason == Wrong && w.penalty.active() })
	return is
}

func (ws *workers) countStream(change int) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.streams += change
	ws.changed = time.Now()
}

func (ws *workers) countSession(address string, change int) {
	ws.with(address, func(w *worker) {
		w.sessions += change
		if change > 0 && w.reason == Unreachable { // a connection disproves this reason, but no other
			w.reason = ""
		}
		ws.changed = time.Now()
	})
}

func (ws *workers) status() Status {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	s := Status{Dropped: make(map[string]Reason)}
	for address, w := range ws.all {
		if w.sessions > 0 {
			s.Connected++
		}
		if w.reason != "" && time.Since(w.penalty.until) <= workerBackoff.ResetAfter {
			s.Dropped[address] = w.reason

		}
	}
	if ws.streams > 0 && s.Connected == 0 {
		s.Waiting = time.Since(ws.changed)
	}
	return s
}
