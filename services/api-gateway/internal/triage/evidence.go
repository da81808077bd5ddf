package triage

import (
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// fitsErrorsOf reports whether the fault behind p could have caused an error of another problem. The catalogue says
// only what can follow from what, so without this check the first of two faults would hide the second
// (docs/design/services.md).
func (p *Problem) fitsErrorsOf(other *Problem) bool {
	return !other.Class.NamesCause() || p.mayCauseError(other.Class, other)
}

// mayCauseError reports whether the fault behind p can make another problem meet an error of a class.
func (p *Problem) mayCauseError(class errclass.Class, other *Problem) bool {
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

func (p *Problem) hasErrorOf(origin errclass.Origin) bool { return p.Class.Origin() == origin }

// hasKnownError reports whether the problem has an error whose origin is known.
func (p *Problem) hasKnownError() bool { return !p.hasErrorOf(errclass.UnknownOrigin) }
