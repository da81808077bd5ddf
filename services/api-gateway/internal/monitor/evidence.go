package monitor

import (
	"slices"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// fitsErrorsOf reports whether the fault behind p could have caused an error of another problem. The catalogue says
// only what can follow from what, so without this check the first of two faults would hide the second
// (docs/design/services.md).
func (p *problem) fitsErrorsOf(other *problem) bool {
	fits := func(e example) bool { return !e.class.NamesCause() || p.mayCauseError(e.class, other) }
	return len(other.examples) == 0 || slices.ContainsFunc(other.examples, fits)
}

// mayCauseError reports whether the fault behind p can make another problem meet an error of a class.
func (p *problem) mayCauseError(class errclass.Class, other *problem) bool {
	origin := class.Origin()
	isAtWorker := other.IsOfPostWork() || other.ofWorker
	missesItsNode := other.Problem == problems.WorkerLost && (class == errclass.Unreachable || class == errclass.DNS)
	isOfItsHardware := origin == errclass.OfMachine || origin == errclass.OfNetwork && !missesItsNode
	switch {
	case isAtWorker && p.IsOfPostWork(): // their workers, disks and identities decide
		return true
	case isAtWorker && isOfItsHardware:
		return false
	case origin == errclass.OfPostgres && p.Explains(problems.DatabaseErrors):
		return true
	case origin == errclass.OfNATS && p.Problem == problems.NATSDown:
		return true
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
