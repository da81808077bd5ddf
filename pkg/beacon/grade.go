package beacon

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Grade is the grade of a proposal by its timeliness and proof (spec 05 §15.3).
type Grade uint8

// Grades.
const (
	Invalid Grade = iota
	PotentiallyValid
	Valid
)

func (g Grade) String() string {
	return [...]string{"invalid", "potentially_valid", "valid"}[min(g, Valid)]
}

// Timeliness is the input for a proposal's grade. Limits are inclusive.
type Timeliness struct {
	ATXDelay      time.Duration // receive time of the ATX after the epoch's start
	ProposalDelay time.Duration // receive time after the end of the proposal phase; 0 while it lasts
	Grace         time.Duration
	Loose, Strict bool // the proof passes the thresholds
}

// Grade returns the grade of a proposal of an honest identity.
func (t Timeliness) Grade() Grade {
	switch {
	case t.ATXDelay <= 0 && t.ProposalDelay <= 0 && t.Strict:
		return Valid
	case t.ATXDelay <= t.Grace && t.ProposalDelay <= t.Grace && t.Loose:
		return PotentiallyValid
	}
	return Invalid
}

// proposalDelay returns the time between the end of the proposal phase and now. For an
// epoch without state it is very long.
func (s *epochState) proposalDelay(now time.Time) time.Duration {
	switch {
	case s == nil:
		return 1<<63 - 1
	case s.phaseEnd.IsZero():
		return 0
	}
	return now.Sub(s.phaseEnd)
}

// grade returns the grade of a member's proof that arrived now.
func (s *epochState) grade(now time.Time, grace time.Duration, m *ATX, proof *wire.VrfSignature) Grade {
	g := Timeliness{
		ATXDelay:      m.Received.Sub(s.start),
		ProposalDelay: s.proposalDelay(now),
		Grace:         grace,
		Loose:         s.loose.Passes(proof),
		Strict:        s.strict.Passes(proof),
	}.Grade()
	if g == Valid && m.Malicious {
		return PotentiallyValid
	}
	return g
}
