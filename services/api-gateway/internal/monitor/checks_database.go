package monitor

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// checkDatabaseErrors returns a problem if any work of the node keeps failing with an error of Postgres. Each service
// would otherwise report that one fault in its own way.
func checkDatabaseErrors(own []problem, reported []reportedProblem) []problem {
	all := slices.Clone(own)
	for _, r := range reported {
		all = append(all, r.problem)
	}
	all = slices.DeleteFunc(all, func(p problem) bool { return !p.meetsErrorOfPostgres() })
	if len(all) == 0 {
		return nil
	}
	found := newProblem(problems.DatabaseErrors, contract.APIService, all[0].detail)
	found.examples = all[0].examples
	found.needsAction = slices.ContainsFunc(all, func(p problem) bool { return p.due || p.needsAction })
	return []problem{found}
}

// meetsErrorOfPostgres reports whether a service of the node has such an error at present. Workers have no access to
// Postgres, so neither their reports nor the errors of their disks and tasks count.
func (p *problem) meetsErrorOfPostgres() bool {
	_, _, keepsFailing := p.FailingOperation()
	isPresent := keepsFailing || p.Window == 0
	isWordOfWorker := p.ofWorker || p.Partial && !keepsFailing
	hasOnlyThatError := len(p.examples) == 1 && p.hasErrorOf(errclass.OfPostgres)
	return isPresent && !isWordOfWorker && hasOnlyThatError && !p.Explains(problems.DatabaseErrors)
}
