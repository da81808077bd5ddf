package monitor

import (
	"cmp"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// causesWorstFirst are the problems that an identity can have.
var causesWorstFirst = []*problems.Problem{
	problems.GuardRefusal,
	problems.IdentityMalicious,
	problems.SigningHalted,
	problems.ChainBroken,
	problems.KeyMissing,
	problems.IdentityWithoutLease,
	problems.WrongCommitment,
	problems.PostDataUnavailable,
	problems.ATXAtRisk,
	problems.TaskFailing,
	problems.TaskWithoutWorker,
	problems.NoSpaceForData,
	problems.ProofsLate,
	problems.IdleKeyMissing,
	problems.TaskFailed,
	problems.TaskStalled,
	problems.StepFailing,
	problems.ScheduleUnknown,
	problems.ATXMissed,
	problems.EligibilitiesLost,
	problems.KeyNotCopied,
}

// findings has the findings of all identities, by cause.
type findings map[*problems.Problem][]triage.IdentityFinding

// add ignores a finding without an identity: tasks and incidents outlast identities that were removed.
func (all findings) add(cause *problems.Problem, found triage.IdentityFinding) {
	if found.Identity != nil {
		found.Note = triage.PlainText(found.Note)
		all[cause] = append(all[cause], found)
	}
}

// runHealthChecks finds all problems of the farm. Errors with different remedies are different problems, because
// the remedy for one may harm another. Each identity gets the note of its worst finding.
func (v *FarmView) runHealthChecks() {
	all := make(findings)
	v.checkIdentities(all)
	v.checkIncidents(all)
	v.checkTasks(all)
	for _, cause := range causesWorstFirst {
		for _, same := range groupBy(all[cause], (*triage.IdentityFinding).Remedy) {
			v.problems = append(v.problems, triage.IdentitiesProblem(cause, same))
		}
		for _, found := range all[cause] {
			found.Identity.Note = cmp.Or(found.Identity.Note, found.Note)
			found.Identity.Problem = cmp.Or(found.Identity.Problem, cause.Name)
		}
	}
	v.adviseOnLateProofs()

	v.raiseForPlaces(problems.DiskUnavailable, v.unavailableDisks())
	v.raiseForPlaces(problems.WorkerLost, v.lostWorkers())
	v.raiseForPlaces(problems.WorkerRefused, v.refusedWorkers())
	v.checkKeylessData()
	v.checkDiskSpeeds()
	v.checkBackups()
}
