package telemetry

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

const (
	// Failures within attemptGap are one attempt, such as those of a thousand identities in one moment.
	attemptGap = 10 * time.Second
	// streakAttempts is the number of failed attempts from which work keeps failing.
	streakAttempts = 5
	// With an error that names its cause, fewer attempts are enough, if they have taken as long.
	attemptsWithCause = 3
	minStreak         = (streakAttempts - 1) * attemptGap
	// minSilence is the least time without a failure that ends a streak.
	minSilence = 45 * time.Second
)

// streak is a series of failures. The log has no successes, so a streak ends when its next failure is overdue. That
// works for a retry in each second as well as for one in each layer. The zero value is a streak that has ended.
type streak struct {
	attempts    int
	first, last time.Time
	// pause is the time between the last two attempts.
	pause time.Duration
}

func (s *streak) add(now time.Time) {
	pause := now.Sub(s.last)
	switch {
	case s.hasEnded(now):
		*s = streak{attempts: 1, first: now, last: now}
	case pause >= attemptGap:
		s.attempts++
		s.last = now
		s.pause = pause
	}
}

func (s *streak) hasEnded(now time.Time) bool {
	silence := now.Sub(s.last)
	switch {
	case s.attempts == 0, silence < 0: // the clock may have been set back
		return true
	case s.attempts == 1: // its pace is not known yet
		return silence > forgetAfter
	default:
		longestNextPause := s.pause * 5 / 2 // a pause may double, and has a random part
		return silence > min(max(longestNextPause, minSilence), forgetAfter)
	}
}

// lasted returns for how long the work has kept failing; 0 if it does not.
func (s *streak) lasted(now time.Time, class errclass.Class) time.Duration {
	needed := streakAttempts
	if class.NamesCause() {
		needed = attemptsWithCause
	}
	lasted := s.last.Sub(s.first)
	// The error of Postgres must be known before the services that it stops count as down.
	isLongEnough := lasted >= minStreak || class.Origin() == errclass.OfPostgres
	if s.attempts < needed || !isLongEnough || s.hasEnded(now) {
		return 0
	}
	return lasted
}
