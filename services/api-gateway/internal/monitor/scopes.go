package monitor

import (
	"cmp"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// Standalone implements triage.Farm.
func (v *FarmView) Standalone() bool { return v.rows.standalone }

// Cost implements triage.Farm.
func (v *FarmView) Cost(members []triage.Problem, epoch uint32) string {
	return v.costOf(members, epoch).String()
}

// AddScopes implements triage.Farm. Reports name no identities, so those that could suffer count.
func (v *FarmView) AddScopes(merged *triage.Problem, all []triage.Report, ownReplica string) {
	poets := make(triage.Scope)
	for _, r := range all {
		address, _, _ := strings.Cut(r.Subject, ": ")
		poets[address] = true
	}
	switch {
	case merged.Problem == problems.DiskCrawling:
		merged.ExplainsFor = v.dependentOn(v.disksNamedIn(all, ownReplica))
	case merged.IsOfWorker(): // otherwise only its GPU workers can hold up identities
		merged.ExplainsFor = v.identitiesWith(isInitializing)
	case merged.Problem == problems.WorkerCertificateRefused:
		workers := slicesx.Map(all, func(r *triage.Report) place { return place{worker: r.Subject} })
		merged.ExplainsFor = v.dependentOn(workers)
	case merged.Problem == problems.PoetMismatch:
		merged.ExplainsFor = poets
	case merged.Problem == problems.PoetFailing:
		merged.Subjects = poets
		merged.ExplainsFor = v.identitiesWith(dependsOnPoet)
	case merged.Problem == problems.PostServiceFailing:
		merged.ExplainsFor = v.identitiesWith(func(s *activation.IdentityStep) bool { return s.Remote })
	}
}

// disksNamedIn returns the disks that are the subjects of some reports. A worker speaks only for its own disks.
func (v *FarmView) disksNamedIn(all []triage.Report, ownReplica string) (places []place) {
	named := make(map[contract.Place]bool)
	for _, r := range all {
		if at := contract.ParsePlace(r.Subject); cmp.Or(workerName(at.Worker), ownReplica) == r.Replica {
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

// workerKey keeps a worker's name apart from the other members of a scope.
func workerKey(name string) string { return "worker " + name }

func isInitializing(step *activation.IdentityStep) bool { return step.Step == activation.StepInit }

// dependsOnPoet reports whether an identity talks to its PoETs, or waits to do so again.
func dependsOnPoet(step *activation.IdentityStep) bool {
	return slices.Contains(poetSteps, step.Step)
}

var poetSteps = []activation.Step{activation.StepWaitWindow, activation.StepRegister, activation.StepWaitPoet}

// identitiesWith returns the identities whose step has a property.
func (v *FarmView) identitiesWith(property func(*activation.IdentityStep) bool) triage.Scope {
	all := make(triage.Scope)
	for i, identity := range v.identities {
		if property(&v.rows.steps[i]) {
			all[identity.Id] = true
		}
	}
	return all
}
