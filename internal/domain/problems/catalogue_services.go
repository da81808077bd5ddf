package problems

import "time"

// PoetAbsent is the symptom of PoetStopped that no process runs the PoET.
const PoetAbsent = "This node's PoET has stopped"

var proofDelay = metric("poet_proof_delay_ratio")

var servicesProblems = []*Problem{
	ServiceStarting,
	ServiceDown,
	PoetStopped,
	IdentityWithoutLease,
	LayerWorkFailing,
	WorkFailing,
	{
		Name: "ProcessUnable", For: 10 * time.Second, Severity: Critical,
		Check:    exceeds(metric("process_unable").by("component", "cause"), 0),
		CanCause: []string{"ServiceDown", "PoetStopped", "RequestsFailing", "Overloaded", "WorkerLost"},
		Logs:     []string{"service cannot work"},
		Summary:  "A process cannot work: {subject}",
		Meaning: "`disk`: activation cannot write the signing records beside its keys, or the PoET its rounds. " +
			"`postgres`: that server refuses the signing records. " +
			"`nats`: the process reaches no NATS server. `hung`: some work has not ended for three layers. Another " +
			"replica does the work if there is one. Otherwise each layer costs all rewards.",
		Diagnosis: "The log of the process has the error; `dmesg` on its machine. `/healthz` names the work that " +
			"hangs.",
		Resolution: "Correct what the error names. The process then resumes without a restart. Kubernetes and " +
			"systemd restart a process that hangs.",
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
		Summary:  "The service {service} is starting",
		Meaning: "A service in the gateway's process has not been ready since the process started. The other " +
			"services run meanwhile.",
		Diagnosis: "`smeshery status` has the reason; logs `services are starting` and `actor failed`.",
		Resolution: "Wait while it recovers. If the reason is an error, correct what it names: the start is " +
			"retried.",
	}
	ServiceDown = &Problem{
		Name: "ServiceDown", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{
			"IdentityWithoutLease", "WorkerLost", "LayerWorkFailing", "WorkFailing", "TaskWithoutWorker",
			"NodeIsolated",
		},
		Logs:    []string{"leader failed; retrying"},
		Summary: "The service {service} does not work",
		AnyLog:  true,
		Meaning: "No process holds the lease of the service, or gossip does not reply. Without activation nothing " +
			"is signed, without state no layer is applied, without consensus there are no votes, and without gossip " +
			"nothing is published. Each layer costs all rewards.",
		Diagnosis: "`/readyz` of all processes of the service; their logs for `lease renewal failed` and `cannot " +
			"lead`; dashboard Database for Postgres; the service's tables `lease` and `lease_holders`.",
		Resolution: "Start a process with that service, or correct the error in its log. If a process hangs, " +
			"stop it, and a standby takes over after the TTL of the lease. Never edit the table of leases.",
		Advice: adviseOnMissingService,
	}
	IdentityWithoutLease = &Problem{
		Name: "IdentityWithoutLease", For: time.Minute, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"RequestsFailing", "DutyFailed", "ATXAtRisk", "StepFailing", "EligibilitiesLost"},
		Summary:  "{count} identities are not held by any process",
		Meaning:  "These identities sign nothing: no ATX, ballot, hare or beacon message.",
		Diagnosis: "Dashboard Identities, leases; logs of activation for `lease lost`, `lease renewal failed`, " +
			"`sharing identities failed`; whether a second activation with the same keys runs and holds them.",
		Resolution: "If the process of activation with their keys is stopped, start it. Otherwise its log has the " +
			"reason. After a process was killed, this ends with the TTL of its leases.",
	}
	PoetStopped = &Problem{
		Name: "PoetStopped", For: 30 * time.Second, Severity: Critical, Transient: true,
		Check: anyOf(
			symptom("The PoET's current round makes no progress",
				stalledRound),
			symptom("The PoET has no proof after {percent} of the cycle gap",
				exceeds(proofDelay, 0.1)),
		),
		CanCause: []string{"PoetFailing"},
		Logs:     []string{"leader failed; retrying"},
		AnyLog:   true,
		Meaning: "No process runs the PoET that this node ran recently, or its round does not advance. Each lost " +
			"minute costs ticks of all members. Without its proof, those that have no other PoET lose an epoch.",
		Diagnosis: "Whether the node was started with `--poet-listener`; the log of the PoET, its disk, and its " +
			"CPU, of which one core must be busy.",
		Resolution: "Look at the log of the PoET, and at whether it keeps one core busy. After a restart, its " +
			"round resumes from the last checkpoint.",
		Advice: adviseOnStoppedPoet,
	}
)

func stalledRound(m Metrics) Values {
	leaves := metric("poet_leaves")
	// The leaves also stand still while the proof is computed.
	inRound := m.Value(proofDelay).when(func(delay float64) bool { return delay == 0 })
	return m.Value(leaves).above(0).and(inRound).and(m.Rise(leaves, 5*time.Minute).below(1))
}
