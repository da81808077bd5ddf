package problems

import "time"

var overloaded = &Problem{
	Name: "Overloaded", For: time.Minute, Severity: Warning, Window: 15 * time.Minute,
	Check: anyOf(
		symptom("{service} lost leases {count} times in 15 minutes",
			rises(metric("*_lease_changes_total").where("event", "lost"), 2, 15*time.Minute)),
		symptom("{count} layers were skipped",
			rises(metric("consensus_layers_missed_total"), 0, 15*time.Minute)),
		symptom("Proposals were late",
			rises(metric("consensus_proposals_late_total"), 0, 10*time.Minute)),
		symptom("Votes on {subject} expired before they were published",
			rises(
				metric("gossip_local_messages_total").by("topic").where("outcome", "expired"),
				0, 15*time.Minute)),
		symptom("A message has waited {duration} in {subject} of {service}",
			exceeds(metric("*_bus_queue_oldest_seconds").by("subject"), 15)),
		symptom("{service} dropped {count} messages of {subject}",
			rises(metric("*_bus_queue_dropped_total").by("subject"), 0, 5*time.Minute)),
		symptom("{service} returned busy {count} times on {subject}",
			rises(metric("*_bus_queue_rejected_total").by("subject"), 0, 5*time.Minute)),
		symptom("{service} uses all of its connections",
			exhaustedPools),
		symptom("{percent} of calls of {subject} are slow",
			slowAPICalls),
		symptom("The certifier refused {count} requests because too many were waiting",
			rises(certified("429"), 0, 15*time.Minute)),
	),
	Latency: mainnetLayer,
	CanCause: []string{
		"RequestsFailing", "DutyFailed", "LayersBehind", "ConsensusFailing", "FinalityDelayed", "EligibilitiesLost",
	},
	Meaning: "Work arrives faster than a process does it, so it waits, is late or is dropped. Late proposals, " +
		"skipped layers and lost leases cost rewards. Dropped gossip is fetched later.",
	Diagnosis: "CPU, memory and disks of the machine and of Postgres; dashboards Bus and Database; for a queue, " +
		"`/debug/pprof/goroutine?debug=2` with `--pprof-server`.",
	Resolution: "Find out what the work waits for: the cores, the memory, a disk or Postgres. The node has " +
		"seen only the delay. A single peak, or a process that was paused, needs no action.",
}

// logLinesDropped is no sign of an overloaded machine, and so it explains no other problem.
var logLinesDropped = &Problem{
	Name: "LogLinesDropped", Severity: Warning, Window: 10 * time.Minute,
	Check:   rises(metric("process_log_lines_dropped_total"), 0, 10*time.Minute),
	Summary: "A process has dropped {count} lines of its log",
	Meaning: "The reader of the log, or the disk with the log file, is too slow. The node continues, because " +
		"logging never waits.",
	Diagnosis:  "The log driver of the container, or the program that reads the output; `dmesg` for the disk.",
	Resolution: "Check the reader of the log, or use a higher `--log-level`. The dropped lines are lost.",
}

func exhaustedPools(m Metrics) Values {
	used := m.Value(metric("*_database_connections").where("state", "used"))
	return m.Value(metric("*_database_connections_limit")).minus(used).below(1)
}

func slowAPICalls(m Metrics) Values {
	calls := metric("api_gateway_call_seconds").by("method").except("method", ".*(Stream|Watch).*")
	slow := keepsRising(calls.over(5), 0)(m)
	return slow.per(m.Rise(calls, failureWindow)).above(0.05)
}
