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

	failingSummary    = "Work keeps failing in {subject}"
	failingDiagnosis  = "The status shows the last error. The log of the service has the earlier ones."
	failingResolution = "Correct what the error names. The work is retried, and the problem ends soon after a success."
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
		Meaning:   "Consensus, state or gossip retries a part of its work without success. Layers may be lost.",
		Diagnosis: failingDiagnosis, Resolution: failingResolution, Advice: adviseOnFailingWork,
	}
	WorkFailing = &Problem{
		Name: "WorkFailing", Severity: Warning, Partial: true, Window: 15 * time.Minute,
		Check:     exceeds(failingWork.except("component", layerServices), 0),
		Summary:   failingSummary,
		Meaning:   "A service retries a part of its work without success, and no other problem describes that.",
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
