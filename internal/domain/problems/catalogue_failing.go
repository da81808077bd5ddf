package problems

import (
	"strings"
	"time"
)

// failingWork has the operations whose log shows that they fail again and again. The subject of a finding is a service
// and a message of its log. These problems need no list of causes: they cover all work that is retried.
var failingWork = metric("process_failing_seconds").by("component", "operation")

const (
	layerServices = "consensus|state|gossip"

	failingSummary    = "An operation keeps failing in {subject}"
	failingDiagnosis  = "The status shows the last error, and the service's log has the earlier ones."
	failingResolution = "Fix the reported error. The operation is retried, and the problem clears soon after it " +
		"succeeds."
)

// Problems of work that keeps failing.
var (
	LayerWorkFailing = &Problem{
		Name: "LayerWorkFailing", Severity: Warning, Window: 15 * time.Minute,
		Check:   exceeds(failingWork.where("component", layerServices), 0),
		Latency: 5 * mainnetLayer,
		CanCause: []string{
			"DutyFailed", "NotSynced", "CatchingUp", "LayersBehind", "ConsensusFailing", "BeaconMissing",
			"RequestsFailing", "Overloaded", "EligibilitiesLost", "FinalityDelayed",
		},
		Summary:   failingSummary,
		Meaning:   "An operation in consensus, state or gossip keeps failing despite retries. Layers may be lost.",
		Diagnosis: failingDiagnosis, Resolution: failingResolution, Advice: adviseOnFailingWork,
	}
	WorkFailing = &Problem{
		Name: "WorkFailing", Severity: Warning, Partial: true, Window: 15 * time.Minute,
		Check:     exceeds(failingWork.except("component", layerServices), 0),
		Summary:   failingSummary,
		Meaning:   "An operation in a service keeps failing despite retries, and no more specific problem covers it.",
		Diagnosis: failingDiagnosis, Resolution: failingResolution, Advice: adviseOnFailingWork,
	}
)

// FailingOperation returns the service and the message of its log, if a finding is about work that keeps failing.
func (f Finding) FailingOperation() (service, message string, ok bool) {
	if f.Problem != LayerWorkFailing && f.Problem != WorkFailing {
		return "", "", false
	}
	return strings.Cut(f.Subject, ": ")
}
