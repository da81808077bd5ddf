package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

const (
	// failingDelay is longer than a failover takes.
	failingDelay = 40 * time.Second

	failingDiagnosis  = "The status shows the last error, and the service's log has the earlier ones."
	failingResolution = "Fix the reported error. The operation is retried, and the problem clears when it succeeds."
)

// WorkFailing covers all work that is retried, and has no problem of its own. The subject of a finding is a service, a
// colon and the operation. Only the work of consensus, state and gossip can cause other problems.
var WorkFailing = &Problem{
	Name: "WorkFailing", For: failingDelay, Severity: Warning,
	Code: health.WorkFailing,
	CanCause: []string{
		"DutyFailed", "NotSynced", "CatchingUp", "LayersBehind", "ConsensusFailing", "BeaconMissing",
		"RequestsFailing", "Overloaded", "EligibilitiesLost", "FinalityDelayed",
	},
	Summary: "An operation keeps failing in {subject}",
	Meaning: "An operation keeps failing despite retries, and no more specific problem covers it. In consensus, " +
		"state or gossip, that can cost layers.",
	Diagnosis: failingDiagnosis, Resolution: failingResolution, Advice: adviseOnFailingWork,
}

var requestsFailing = &Problem{
	Name: "RequestsFailing", For: time.Minute, Severity: Warning,
	Code: health.RequestsFailing,
	Meaning: "All requests of one kind, between services, to Postgres or from clients, are failing. The few seconds " +
		"of a failover do not count.",
	Diagnosis:  "Check `/readyz` and the log of the service being called. A call's name starts with that service.",
	Resolution: "Fix the reported error, or the one in the log of the service being called. The requests are retried.",
}
