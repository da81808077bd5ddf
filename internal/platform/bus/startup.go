package bus

import (
	"sync"
	"time"
)

// startupPoll is the pause before a request is repeated whose owner may be starting.
const startupPoll = 50 * time.Millisecond

// maxRejoin is the time that the owner of a subject gets for a reconnect, as after the rotation of its key.
const maxRejoin = 300 * time.Millisecond

// errStarting is no failed call in the metrics: it would show as a problem for minutes after a healthy start.
var errStarting error = &Error{Code: Unavailable, Text: "no responders yet; the service may be starting"}

// startup is the time in which the services of a node start side by side.
type startup struct {
	until time.Time
	// served has the subjects that have replied in that time. If one of them has no responders, it has failed.
	served sync.Map
	// rejoin is how long a subject is awaited that has just lost its responders.
	rejoin time.Duration
	// missingSince has the subjects without responders, each with the time at which that was first noticed.
	missingSince sync.Map
}

func (s *startup) replied(subject string) {
	s.missingSince.Delete(subject)
	if s.mayBeStarting(subject) {
		s.served.Store(subject, true)
	}
}

// awaits reports whether the owner of a subject without responders may be starting or reconnecting.
func (s *startup) awaits(subject string) bool {
	since, known := s.missingSince.LoadOrStore(subject, time.Now())
	if !known {
		s.forgetLongMissing()
	}
	return time.Since(since.(time.Time)) < s.rejoin || s.mayBeStarting(subject)
}

// forgetLongMissing drops old entries, because the subjects of a replica that is gone never reply again.
func (s *startup) forgetLongMissing() {
	for subject, since := range s.missingSince.Range {
		if time.Since(since.(time.Time)) > time.Hour {
			s.missingSince.Delete(subject)
		}
	}
}

func (s *startup) mayBeStarting(subject string) bool {
	if !time.Now().Before(s.until) {
		return false
	}
	_, served := s.served.Load(subject)
	return !served
}
