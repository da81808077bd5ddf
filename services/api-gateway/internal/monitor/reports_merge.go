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
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// addReported returns the gateway's own problems, and one problem for each name that only other processes report.
func (v *FarmView) addReported(own []problem, reported []reportedProblem, ownReplica string) []problem {
	byName := make(map[string][]reportedProblem)
	present := slices.Concat(own, oneOfEachKind(reported))
	for _, r := range reported {
		if !isCoveredByOther(&r.problem, present) {
			byName[r.Name] = append(byName[r.Name], r)
		}
	}
	all := own
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		merged := v.mergeReports(byName[name], ownReplica)
		i := slices.IndexFunc(own, func(p problem) bool { return p.Name == name })
		switch {
		case i < 0:
			all = append(all, merged)
		case merged.due && !merged.ofWorker && merged.Subject != all[i].Subject: // it is another symptom
			all[i].otherSymptoms = append([]string{merged.String()}, merged.otherSymptoms...)
		}
	}
	addErrors(all, reported)
	for i := range all {
		for _, symptom := range all[i].otherSymptoms {
			all[i].detail = strings.TrimPrefix(all[i].detail+". "+symptom, ". ")
		}
	}
	return all
}

// oneOfEachKind keeps the work small, however much the workers report.
func oneOfEachKind(reported []reportedProblem) (examples []problem) {
	for _, r := range reported {
		isSameKind := func(p problem) bool { return p.Problem == r.Problem && p.ofWorker == r.ofWorker }
		if !slices.ContainsFunc(examples, isSameKind) {
			examples = append(examples, r.problem)
		}
	}
	return examples
}

// isCoveredByOther reports whether p is work that keeps failing, and a more specific problem accounts for its log.
func isCoveredByOther(p *problem, others []problem) bool {
	_, message, isFailingWork := p.FailingOperation()
	return isFailingWork && slices.ContainsFunc(others, func(other problem) bool {
		endsWithTheFailures := other.Window == 0
		isCredible := p.ofWorker || !other.ofWorker
		return endsWithTheFailures && isCredible && other.ExplainsLog(message)
	})
}

// addErrors gives the problems without a detail the error of the work that keeps failing for them.
func addErrors(all []problem, reported []reportedProblem) {
	for _, r := range reported {
		service, message, isFailingWork := r.FailingOperation()
		if !isFailingWork || r.ofWorker {
			continue
		}
		for i := range all {
			if p := &all[i]; p.detail == "" && p.Service == service && p.HasLog(message) {
				p.detail = r.detail
				p.examples = r.examples
			}
		}
	}
}

// mergeReports makes one problem of all reports with a name. The first report is its example.
func (v *FarmView) mergeReports(all []reportedProblem, ownReplica string) problem {
	merged := all[0].problem
	if replica := all[0].replica; replica != ownReplica {
		merged.detail = strings.TrimSuffix("process "+replica+" reports this: "+merged.detail, ": ")
	}
	for _, r := range all {
		merged.ofWorker = merged.ofWorker && r.ofWorker
		if r.Window > 0 {
			merged.events += r.Value
		}
		if r.due {
			merged.affected++
		}
	}
	merged.otherSymptoms = otherSymptoms(all)
	if unnamed := merged.affected - 1 - len(merged.otherSymptoms); unnamed > 0 && merged.detail != "" {
		merged.detail += fmt.Sprintf(" (and %d more)", unnamed)
	}
	v.addScopes(&merged, all, ownReplica)
	return merged
}

// otherSymptoms returns the summaries of a few due reports that say something else than the first report. So a
// certificate that expires soon does not hide one that has expired.
func otherSymptoms(all []reportedProblem) (summaries []string) {
	const maxOthers = 3
	named := map[string]bool{all[0].Subject: true}
	for _, r := range all {
		if r.due && !named[r.Subject] && len(summaries) < maxOthers {
			named[r.Subject] = true
			summaries = append(summaries, r.String())
		}
	}
	return summaries
}

// addScopes says whom a reported problem concerns. Metrics name no identities, so those that could suffer count.
func (v *FarmView) addScopes(merged *problem, all []reportedProblem, ownReplica string) {
	poets := make(scope)
	for _, r := range all {
		address, _, _ := strings.Cut(r.Subject, ": ")
		poets[address] = true
	}
	switch {
	case merged.Problem == problems.DiskCrawling:
		merged.explainsFor = v.dependentOn(v.disksNamedIn(all, ownReplica))
	case merged.ofWorker: // otherwise only its GPU workers can hold up identities
		merged.explainsFor = v.identitiesWith(isInitializing)
	case merged.Problem == problems.WorkerCertificateRefused:
		workers := slicesx.Map(all, func(r *reportedProblem) place { return place{worker: r.Subject} })
		merged.explainsFor = v.dependentOn(workers)
	case merged.Problem == problems.PoetMismatch:
		merged.explainsFor = poets
	case merged.Problem == problems.PoetFailing:
		merged.subjects = poets
		merged.explainsFor = v.identitiesWith(dependsOnPoet)
	case merged.Problem == problems.PostServiceFailing:
		merged.explainsFor = v.identitiesWith(func(s *activation.IdentityStep) bool { return s.Remote })
	}
}

// disksNamedIn returns the disks that are the subjects of some reports. A worker speaks only for its own disks.
func (v *FarmView) disksNamedIn(all []reportedProblem, ownReplica string) (places []place) {
	named := make(map[contract.Place]bool)
	for _, r := range all {
		if at := contract.ParsePlace(r.Subject); cmp.Or(workerName(at.Worker), ownReplica) == r.replica {
			named[at] = true
		}
	}
	for i := range v.rows.disks {
		if disk := &v.rows.disks[i]; named[disk.Place] {
			places = append(places, place{worker: disk.Place.Worker, disk: disk})
		}
	}
	return places
}

func isInitializing(step *activation.IdentityStep) bool { return step.Step == activation.StepInit }

// dependsOnPoet reports whether an identity talks to its PoETs, or waits to do so again.
func dependsOnPoet(step *activation.IdentityStep) bool {
	return slices.Contains(poetSteps, step.Step)
}

var poetSteps = []activation.Step{activation.StepWaitWindow, activation.StepRegister, activation.StepWaitPoet}
