package sharding

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// PatiencesInWindow is how much longer than a Stall's patience the window for registrations should be.
const PatiencesInWindow = 8

// Stall decides when a member whose identities make no progress yields them:
//
//	Able ── no progress for Patience ──► Stalled ── another member is Able for Patience ──► Unable
//	 ▲                                      │                                                 │
//	 └────────────── progress ──────────────┴─────────────── after a window ──────────────────┘
//
// If the fault is a PoET's, all members that have work stall alike, and none yields. An idle member does get the
// identities. So each further yield lasts twice as long, and a long outage moves them ever more rarely.
type Stall struct {
	Patience time.Duration

	// successorSince is since when the member has been Stalled beside an Able one; zero if it is not.
	successorSince time.Time
	// unableUntil is when a member that has yielded tries again. Without identities, it learns nothing.
	unableUntil time.Time
	// yields counts the recent times at which the member has yielded.
	yields int
}

// Condition returns the condition of a member whose identities have made no progress for some time.
func (s *Stall) Condition(now time.Time, stalledFor time.Duration) Condition {
	switch {
	case now.Before(s.unableUntil):
		return Unable
	case stalledFor >= s.Patience:
		return Stalled
	}
	return Able
}

// Compare takes the result of Announce, and reports whether the member now yields.
func (s *Stall) Compare(now time.Time, own Condition, hasSuccessor bool) (yields bool) {
	if own != Stalled || !hasSuccessor {
		s.successorSince = time.Time{}
		return false
	}
	if s.successorSince.IsZero() {
		s.successorSince = now
	}
	if now.Sub(s.successorSince) < s.Patience {
		return false
	}
	const longestYield, forgottenAfter = 16, 32 // in windows
	window := PatiencesInWindow * s.Patience
	backoff := actor.Backoff{Initial: window, Max: longestYield * window}
	if now.Sub(s.unableUntil) > forgottenAfter*window {
		s.yields = 0
	}
	s.yields++
	s.unableUntil = now.Add(backoff.Longest(s.yields))
	return true
}
