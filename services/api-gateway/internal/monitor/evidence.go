package monitor

import (
	"slices"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// fitsErrorsOf reports whether the fault behind p could have caused an error of another problem. The catalogue says
// only what can follow from what, so without this check the first of two faults would hide the second (ADR 0122).
func (p *problem) fitsErrorsOf(other *problem) bool {
	fits := func(e example) bool { return !e.class.NamesCause() || p.mayCauseError(e.class.Origin(), other) }
	return len(other.examples) == 0 || slices.ContainsFunc(other.examples, fits)
}

// mayCauseError reports whether the fault behind p can make another problem meet an error of an origin.
func (p *problem) mayCauseError(origin errclass.Origin, other *problem) bool {
	isAtWorker := other.IsOfPostWork() || other.ofWorker
	isOfItsHardware := origin == errclass.OfMachine || origin == errclass.OfNetwork
	switch {
	case isAtWorker && p.IsOfPostWork(): // their workers, disks and identities decide
		return true
	case isAtWorker && isOfItsHardware:
		return false
	case p.hasKnownError():
		return p.hasErrorOf(origin)
	case origin == errclass.OfMachine:
		return p.IsOfPostWork() || p.Problem == problems.DiskFull || p.Problem == problems.DiskReadOnly
	default:
		return true
	}
}

func (p *problem) hasErrorOf(origin errclass.Origin) bool {
	return slices.ContainsFunc(p.examples, func(e example) bool { return e.class.Origin() == origin })
}

// hasKnownError reports whether the problem has an error whose origin is known.
func (p *problem) hasKnownError() bool {
	return slices.ContainsFunc(p.examples, func(e example) bool { return e.class.Origin() != errclass.UnknownOrigin })
}
