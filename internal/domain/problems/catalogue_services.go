package problems

import "time"

var servicesProblems = []*Problem{
	ServiceStarting,
	NoLeaseHeld,
	GossipUnavailable,
	PoetStopped,
	IdentityWithoutLease,
	LayerWorkFailing,
	SyncFailing,
	WorkFailing,
	{
		Name: "ProcessUnable", For: 10 * time.Second, Severity: Critical,
		Check:    exceeds(metric("process_unable").by("component", "cause"), 0),
		CanCause: []string{"NoLeaseHeld", "GossipUnavailable", "PoetStopped", "LeaseRenewalFailing", "QueueOld"},
		Logs:     []string{"service cannot work"},
		Summary:  "A process cannot work: {subject}",
		Meaning: "`disk`: activation cannot write the signing records beside its keys, or the PoET its rounds. " +
			"`nats`: the process reaches no NATS server. `hung`: some work has not ended for three layers. Another " +
			"replica does the work if there is one. Otherwise each layer costs all rewards.",
		Diagnosis: "The log of the process has the error; `dmesg` on its machine. `/healthz` names the work that " +
			"hangs.",
		Resolution: "Make the volume writable, or restore the connection. The process then resumes without a " +
			"restart. Restart a process that hangs; Kubernetes and systemd do that by themselves.",
		Advice: adviseOnUnableProcess,
	},
	{
		Name: "LogLinesDropped", Severity: Warning, Window: 10 * time.Minute,
		Check:   rises(metric("process_log_lines_dropped_total"), 0, 10*time.Minute),
		Summary: "A process has dropped {count} lines of its log",
		Meaning: "The reader of the log, or the disk with the log file, is too slow. The node works on, because " +
			"logging never waits.",
		Diagnosis:  "The log driver of the container, or the program that reads the output; `dmesg` for the disk.",
		Resolution: "Restart that reader, or use a higher `--log-level`. The dropped lines are lost.",
	},
	{
		Name: "LeaseFlapping", Severity: Critical, Window: 15 * time.Minute,
		Check:    rises(metric("*_lease_changes_total").where("event", "lost"), 2, 15*time.Minute),
		CanCause: []string{"SigningWithoutLease", "DutyFailed", "TaskRequeued"},
		Summary:  "{service} lost leases {count} times in 15 minutes",
		Meaning: "Leases expire because renewals are late, so other processes acquire them. Each change " +
			"interrupts the duties for at least a layer. Terms and the guard prevent equivocation.",
		Diagnosis: "`smeshery_<service>_lease_renewals_failed_total`, dashboard Database (wait for a connection, " +
			"durations), CPU of the processes, clocks of the machines.",
		Resolution: "Reduce the load of Postgres or of the machine. Until then run a single process of the service.",
	},
	{
		Name: "LeaseRenewalFailing", For: outlastsBurst, Severity: Warning, Window: quietTime,
		Check:     keepsRising(metric("*_lease_renewals_failed_total"), 2, 5*time.Minute),
		CanCause:  []string{"LeaseFlapping"},
		Logs:      []string{"lease renewal failed"},
		Summary:   "{service} cannot renew its leases",
		Meaning:   "Renewals fail. After the trust window the holder stops signing and writing.",
		Diagnosis: "Logs for `lease renewal failed` with the reason; dashboard Database.",
		Resolution: "Correct what the error names: a process renews its leases only while it reaches Postgres " +
			"and NATS. The problem ends a minute after the last failure.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	ServiceStarting = &Problem{
		Name: "ServiceStarting", For: 10 * time.Minute, Severity: Warning, Transient: true,
		CanCause: []string{"NoLeaseHeld", "GossipUnavailable", "PoetStopped", "SigningRecordsRepaired"},
		Summary:  "The service {service} is starting",
		Meaning: "A service in the gateway's process has not been ready since the process started. The other " +
			"services run meanwhile.",
		Diagnosis: "`smeshery status` has the reason; logs `services are starting` and `actor failed`.",
		Resolution: "Wait while it recovers. If the reason is an error, correct what it names: the start is " +
			"retried.",
	}
	NoLeaseHeld = &Problem{
		Name: "NoLeaseHeld", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{
			"IdentityWithoutLease", "CallsFailing", "WorkerLost", "LayerWorkFailing", "SyncFailing", "WorkFailing",
			"TaskWithoutWorker",
		},
		Logs:    []string{"leader failed; retrying"},
		Summary: "The service {service} does not run",
		Meaning: "No process holds the lease of the service. Without activation nothing is signed, without " +
			"state no layer is applied, and without consensus there are no proposals and votes. Each layer costs " +
			"all rewards.",
		Diagnosis: "`/readyz` of all processes of the service; their logs for `lease renewal failed` and `cannot " +
			"lead`; dashboard Database for Postgres; the service's tables `lease` and `lease_holders`.",
		Resolution: "Start a process with that service, or correct the error in its log. If a process hangs, " +
			"stop it, and a standby takes over after the TTL of the lease. Never edit the table of leases.",
		Advice: adviseOnMissingService,
	}
	GossipUnavailable = &Problem{
		Name: "GossipUnavailable", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause:   []string{"CallsFailing", "GossipBacklog", "OutboxOld", "NoPeers"},
		Summary:    "The service gossip does not reply",
		Meaning:    "Nothing is published or received, so each layer costs all rewards.",
		Diagnosis:  "`/readyz` and logs of gossip; its connection to NATS.",
		Resolution: "Restart gossip, or fix the reason in its log.",
		Advice:     adviseOnMissingService,
	}
	IdentityWithoutLease = &Problem{
		Name: "IdentityWithoutLease", For: time.Minute, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{
			"SigningWithoutLease", "DutyFailed", "RegistrationMissing", "ATXNotPublished", "IdentityStuck",
			"EligibilitiesLost",
		},
		Summary: "{count} identities are not held by any process",
		Meaning: "These identities sign nothing: no ATX, ballot, hare or beacon message.",
		Diagnosis: "Dashboard Identities, leases; logs of activation for `lease lost`, `lease renewal failed`, " +
			"`sharing identities failed`; whether a second activation with the same keys runs and holds them.",
		Resolution: "Start the process of activation that has their keys, or correct the error in its log. " +
			"After a process was killed, this ends with the TTL of its leases.",
	}
	PoetStopped = &Problem{
		Name: "PoetStopped", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{"PoetWorkStalled", "PoetProofMissing", "PoetFailing"},
		Logs:     []string{"leader failed; retrying"},
		Summary:  "This node's PoET has stopped",
		Meaning: "The node ran a PoET recently, and no process runs it now. Its members get no proof for the " +
			"current round, and cannot register for the next one. Those without another PoET lose an epoch.",
		Diagnosis: "Whether the node was started with `--poet-listener`; the log of the process that should " +
			"run the PoET.",
		Resolution: "Start the PoET again. Its round resumes from the last checkpoint.",
		Advice:     adviseOnStoppedPoet,
	}
)
