package bus

import (
	"sync"
	"time"
)

// startupPoll is the pause before a request is repeated whose owner may be starting.
const startupPoll = 50 * time.Millisecond

// errStarting is no failed call in the metrics: it would show as a problem for minutes after a healthy start.
var errStarting error = &Error{Unavailable, "no responders yet; the service may be starting"}

// startup is the time in which the services of a node start side by side.
type startup struct {
	until time.Time
	// served has the subjects that have replied in that time. If one of them has no responders, it has failed.
	served sync.Map
}

func (s *startup) replied(subject string) {
	if s.awaits(subject) {
		s.served.Store(subject, true)
	}
}

// awaits reports whether the owner of a subject may still be starting.
func (s *startup) awaits(subject string) bool {
	if !time.Now().Before(s.until) {
		return false
	}
	_, served := s.served.Load(subject)
	return !served
}
