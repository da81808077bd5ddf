package triage

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// checkDatabaseErrors returns a problem if any work of the node keeps failing with an error of Postgres. Each service
// would otherwise report that one fault in its own way.
func checkDatabaseErrors(own []Problem, reported []Report) []Problem {
	all := slices.Clone(own)
	for _, r := range reported {
		all = append(all, r.Problem)
	}
	all = slices.DeleteFunc(all, func(p Problem) bool { return !p.meetsErrorOfPostgres() })
	if len(all) == 0 {
		return nil
	}
	found := NewProblem(problems.DatabaseErrors, contract.APIService, all[0].Detail)
	found.Class = all[0].Class
	found.NeedsAction = slices.ContainsFunc(all, func(p Problem) bool { return p.due || p.NeedsAction })
	return []Problem{found}
}

// meetsErrorOfPostgres reports whether a service of the node has such an error at present. Workers have no access to
// Postgres, so neither their reports nor the errors of their disks and tasks count.
func (p *Problem) meetsErrorOfPostgres() bool {
	isWordOfWorker := p.ofWorker || p.Partial
	return !p.Event && !isWordOfWorker && p.hasErrorOf(errclass.OfPostgres) && !p.Explains(problems.DatabaseErrors)
}
