package triage

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

// addReported returns the gateway's own problems, and one problem for each name that only other processes report.
func (t *Triage) addReported(own []Problem, reported []Report, farm Farm) []Problem {
	byName := make(map[string][]Report)

	for _, r := range reported {
		byName[r.Name] = append(byName[r.Name], r)
	}
	all := own
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		merged := t.mergeReports(byName[name])
		farm.AddScopes(&merged, byName[name], t.replica)
		i := slices.IndexFunc(own, func(p Problem) bool { return p.Name == name })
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
			all[i].Detail = strings.TrimPrefix(all[i].Detail+". "+symptom, ". ")
		}
	}
	return all
}

// addErrors gives a service that is down the error of its work that keeps failing.
func addErrors(all []Problem, reported []Report) {
	for _, r := range reported {
		service, _, isFailingWork := r.FailingOperation()
		if !isFailingWork || r.ofWorker {
			continue
		}
		for i := range all {
			p := &all[i]
			isDown := p.Problem == problems.ServiceDown || p.Problem == problems.PoetStopped
			if isDown && p.Detail == "" && p.Service == service {
				p.Detail, p.Class = r.Detail, r.Class
			}
		}
	}
}

// mergeReports makes one problem of all reports with a name. The first report is its example.
func (t *Triage) mergeReports(all []Report) Problem {
	merged := all[0].Problem
	if replica := all[0].Replica; replica != t.replica {
		merged.Detail = strings.TrimSuffix("process "+replica+" reports this: "+merged.Detail, ": ")
	}
	for _, r := range all {
		merged.ofWorker = merged.ofWorker && r.ofWorker
		if r.At.After(merged.At) {
			merged.At = r.At
		}
		if r.due {
			merged.Affected++
		}
	}
	merged.otherSymptoms = otherSymptoms(all)
	if unnamed := merged.Affected - 1 - len(merged.otherSymptoms); unnamed > 0 && merged.Detail != "" {
		merged.Detail += fmt.Sprintf(" (and %d more)", unnamed)
	}
	if merged.Problem == problems.WorkFailing && !slices.ContainsFunc(all, stopsLayers) {
		merged.ExplainsOnly = []*problems.Problem{}
	}
	return merged
}

// stopsLayers reports whether the work that keeps failing is of a service without which layers are lost.
func stopsLayers(r Report) bool {
	service, _, _ := r.FailingOperation()
	layerServices := []string{contract.ConsensusService, contract.StateService, contract.GossipService}
	return !r.ofWorker && slices.Contains(layerServices, service)
}

// otherSymptoms returns the summaries of a few due reports that say something else than the first report. So a
// certificate that expires soon does not hide one that has expired.
func otherSymptoms(all []Report) (summaries []string) {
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
