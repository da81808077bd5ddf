package p2p

import (
	"log/slog"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// calls counts the calls of handlers, so that Run can wait for them.
type calls struct {
	// running is read-locked by each handler, and locked for ever by stop.
	running sync.RWMutex
}

// do calls a handler unless stop was called, and reports whether it returned: a panic is
// logged and ends here.
func (c *calls) do(log *slog.Logger, handler func()) (returned bool) {
	if !c.running.TryRLock() {
		return false
	}
	defer c.running.RUnlock()
	if err := actor.Safely(func() error { handler(); return nil }); err != nil {
		log.Error("handler panicked", "err", err)
		return false
	}
	return true
}

// stop refuses further calls and waits for the running ones.
func (c *calls) stop() { c.running.Lock() }
