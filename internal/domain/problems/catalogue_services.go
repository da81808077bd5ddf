package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// PoetAbsent is the symptom of PoetStopped that no process runs the PoET.
const PoetAbsent = "This node's PoET has stopped"

var servicesProblems = []*Problem{
	ServiceStarting,
	ServiceDown,
	PoetStopped,
	IdentityWithoutLease,

	WorkFailing,
	{
		Name: "ProcessUnable", For: 10 * time.Second, Severity: Critical,
		Code:     health.ProcessUnable,
		CanCause: []string{"ServiceDown", "PoetStopped", "RequestsFailing", "Overloaded", "WorkerLost"},
		Summary:  "A process cannot work: {subject}",
		Meaning: "`disk`: activation cannot write the signing records next to its keys, or the PoET cannot write its " +
			"rounds. `postgres`: Postgres rejects the signing records. `nats`: the process cannot reach any NATS " +
			"server. `hung`: an operation has been stuck for three layers. Another replica takes over if there is " +
			"one. Otherwise all rewards are lost in every layer.",
		Diagnosis: "Check the process's log for the error, and `dmesg` on its machine. `/healthz` names the hung " +
			"operation.",
		Resolution: "Fix the reported error. The process then resumes without a restart. Kubernetes and systemd " +
			"restart a hung process.",
		Advice: adviseOnUnableProcess,
	},
	overloaded,
	logLinesDropped,
	requestsFailing,
}

// Problems that the gateway finds, or refers to.
var (
	ServiceStarting = &Problem{
		Name: "ServiceStarting", For: 10 * time.Minute, Severity: Warning, Transient: true,
		CanCause: []string{"ServiceDown", "PoetStopped", "RecordsRepaired", "WorkerLost"},
		Summary:  "The {service} service is starting",
		Meaning: "A service in the gateway's process has not been ready since the process started. The other " +
			"services run in the meantime.",
		Diagnosis: "`smeshery status` shows the reason. Search the logs for `services are starting` and `actor " +
			"failed`.",
		Resolution: "Wait for it to recover. If the reason is an error, fix it. Startup is retried automatically.",
	}
	ServiceDown = &Problem{
		Name: "ServiceDown", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{
			"IdentityWithoutLease", "WorkerLost", "WorkFailing", "TaskWithoutWorker",
			"NodeIsolated", "MessagesStuck",
		},
		Summary: "The {service} service is down",
		Meaning: "No process holds the service's lease, or gossip is not responding. Without activation nothing is " +
			"signed, without state no layer is applied, without consensus there are no votes, and without gossip " +
			"nothing is published. All rewards are lost in every layer.",
		Diagnosis: "Check `/readyz` of all the service's processes, and search their logs for `lease renewal failed` " +
			"and `cannot lead`. Check Postgres on the Database dashboard, and the service's `lease` and " +
			"`lease_holders` tables.",
		Resolution: "Start a process with that service, or fix the error in its log. If a process hangs, stop it, " +
			"and a standby takes over when the lease TTL expires. Never edit the lease table.",
		Advice: adviseOnMissingService,
	}
	IdentityWithoutLease = &Problem{
		Name: "IdentityWithoutLease", For: time.Minute, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"RequestsFailing", "DutyFailed", "ATXAtRisk", "StepFailing", "EligibilitiesLost"},
		Summary:  "{count} {identity is|identities are} not held by any process",
		Meaning:  "These identities sign nothing: no ATX, ballot, hare or beacon message.",
		Diagnosis: "Check leases on the Identities dashboard. Search the activation log for `lease lost`, `lease " +
			"renewal failed` and `sharing identities failed`. Check whether a second activation process with the " +
			"same keys holds them.",
		Resolution: "If the activation process with their keys is stopped, start it. Otherwise its log has the " +
			"reason. If a process was killed, this clears when its leases expire.",
	}
	PoetStopped = &Problem{
		Name: "PoetStopped", For: 30 * time.Second, Severity: Critical, Transient: true,
		Code:     health.PoetStopped,
		CanCause: []string{"PoetFailing"},
		Meaning: "The PoET that this node recently ran is not running in any process, or its round is not advancing. " +
			"Every lost minute costs all its members ticks. Without its proof, members with no other PoET lose an " +
			"epoch.",
		Diagnosis: "Check that the node was started with `--poet-listener`. Check the PoET's log, disk and CPU: one " +
			"core must be busy.",
		Resolution: "Check the PoET's log, and that it keeps one core busy. After a restart, its round resumes from " +
			"the last checkpoint.",
		Advice: adviseOnStoppedPoet,
	}
)
