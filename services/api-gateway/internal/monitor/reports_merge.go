package monitor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// addReported returns the gateway's own problems, and one problem for each name that only other processes report.
func (v *FarmView) addReported(own []problem, reported []reportedProblem, ownReplica string) []problem {
	slices.SortFunc(reported, func(a, b reportedProblem) int { // any order will do that keeps the examples stable
		return cmp.Or(trueFirst(a.due, b.due),
			cmp.Compare(a.Service, b.Service), cmp.Compare(a.replica, b.replica), cmp.Compare(a.Subject, b.Subject))
	})
	byName := make(map[string][]reportedProblem)
	present := slices.Concat(own, store.Column(reported, func(r *reportedProblem) problem { return r.problem }))
	for _, r := range reported {
		if !isKnownFailure(&r.problem, present) {
			byName[r.Name] = append(byName[r.Name], r)
		}
	}
	all := own
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if !slices.ContainsFunc(own, func(p problem) bool { return p.Name == name }) {
			all = append(all, v.mergeReports(byName[name], ownReplica))
		}
	}
	addErrors(all, reported)
	return all
}

// isKnownFailure reports whether p is work that keeps failing, and a more specific problem accounts for its log.
func isKnownFailure(p *problem, others []problem) bool {
	_, message, isFailingWork := p.FailingOperation()
	// A problem of past events would not end with the failures, so it does not replace them.
	accountsForIt := func(other problem) bool { return !other.Past && other.ExplainsLog(message) }
	return isFailingWork && slices.ContainsFunc(others, accountsForIt)
}

// addErrors gives the problems without a detail the error of the work that keeps failing for them.
func addErrors(all []problem, reported []reportedProblem) {
	for _, r := range reported {
		service, message, _ := r.FailingOperation()
		for i := range all {
			if p := &all[i]; p.detail == "" && p.Service == service && slices.Contains(p.Logs, message) {
				p.detail = r.detail
			}
		}
	}
}

// mergeReports makes one problem of all reports with a name. The first report is its example.
func (v *FarmView) mergeReports(all []reportedProblem, ownReplica string) problem {
	merged := all[0].problem
	if replica := all[0].replica; replica != ownReplica {
		merged.detail = strings.TrimSuffix("the process "+replica+" reports this: "+merged.detail, ": ")
	}
	for _, r := range all {
		merged.progress += r.Value
		if r.due {
			merged.affected++
		}
	}
	if merged.affected > 1 {
		merged.detail = strings.TrimSpace(fmt.Sprintf("%s (and %d more)", merged.detail, merged.affected-1))
	}
	v.addScopes(&merged, all)
	return merged
}

// addScopes says whom a reported problem concerns. Metrics name no identities, so those that could suffer count.
func (v *FarmView) addScopes(merged *problem, all []reportedProblem) {
	poets := make(scope)
	for _, r := range all {
		address, _, _ := strings.Cut(r.Subject, ": ")
		poets[address] = true
	}
	switch {
	case merged.Problem == problems.PoetMismatch:
		merged.affects = poets
	case merged.Problem == problems.PoetFailing:
		merged.about = poets
		merged.affects = v.identitiesWith(dependsOnPoet)
	case merged.Service == contract.PostWorkerService && merged.Explains(problems.TaskStalled): // about GPU workers
		merged.affects = v.identitiesWith(isInitializing)
	case merged.Problem == problems.PostServiceProofsFailing:
		merged.affects = v.identitiesWith(func(s *activation.IdentityStep) bool { return s.Remote })
	}
}

func isInitializing(step *activation.IdentityStep) bool { return step.Step == activation.StepInit }

// dependsOnPoet reports whether an identity talks to its PoETs, or waits to do so again.
func dependsOnPoet(step *activation.IdentityStep) bool {
	return slices.Contains(poetSteps, step.Step)
}

var poetSteps = []activation.Step{activation.StepWaitWindow, activation.StepRegister, activation.StepWaitPoet}
