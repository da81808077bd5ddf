package monitor

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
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

// finding is the problem of one identity.
type finding struct {
	identity *pb.Identity
	note     string
	// class is the class of the error in note.
	class errclass.Class
	// The summary of the problem shows subject and duration. Without a duration, it shows the number of findings.
	subject  string
	duration *time.Duration
	// lostIn is the layer or the epoch of a loss.
	lostIn uint32
	// keepsEarning is set if the identity loses no income by this finding, however long it lasts.
	keepsEarning bool
}

// findings has the findings of all identities, by cause.
type findings map[*problems.Problem][]finding

// add ignores a finding without an identity: tasks and incidents outlast identities that were removed.
func (all findings) add(cause *problems.Problem, found finding) {
	if found.identity != nil {
		found.note = plainText(found.note)
		all[cause] = append(all[cause], found)
	}
}

// runHealthChecks finds all problems of the farm. Each identity gets the note of its worst finding.
func (v *FarmView) runHealthChecks() {
	all := make(findings)
	v.checkIdentities(all)
	v.checkIncidents(all)
	v.checkTasks(all)
	for _, cause := range causesWorstFirst {
		if len(all[cause]) > 0 {
			v.problems = append(v.problems, mergeFindings(cause, all[cause]))
		}
		for _, found := range all[cause] {
			found.identity.Note = cmp.Or(found.identity.Note, found.note)
			found.identity.Problem = cmp.Or(found.identity.Problem, cause.Name)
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

// mergeFindings makes one problem of all findings with a cause. It shows the first finding of each class.
func mergeFindings(cause *problems.Problem, found []finding) problem {
	first := found[0]
	merged := newProblem(cause, "", "")
	var notes []string
	merged.affected = len(found)
	merged.Subject = first.subject
	merged.findings = found
	merged.seenOnDisk = cause == problems.PostDataUnavailable
	merged.explainsFor = make(scope, len(found))
	for _, each := range found {
		merged.explainsFor[each.identity.Id] = true
		if merged.addExample(each.identity.Name, each.class) {
			notes = append(notes, each.identity.Name+": "+each.note)
		}
	}
	merged.detail = strings.Join(notes, ". ")
	if more := len(found) - len(notes); more > 0 {
		merged.detail += fmt.Sprintf(" (and %d more)", more)
	}
	if first.duration != nil {
		merged.Value = max(0, first.duration.Seconds())
	} else {
		merged.Value = float64(len(found))
	}
	if len(found) == 1 {
		merged.page = "/identities/" + first.identity.Id
	} else {
		merged.page = "/identities?state=" + Attention
	}
	return merged
}
