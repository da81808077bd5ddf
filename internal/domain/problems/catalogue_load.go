package problems

import "time"

var overloaded = &Problem{
	Name: "Overloaded", For: time.Minute, Severity: Warning, Window: 15 * time.Minute,
	Check: anyOf(
		symptom("{service} lost leases {count} {time|times} in 15 minutes",
			rises(metric("*_lease_changes_total").where("event", "lost"), 2, 15*time.Minute)),
		symptom("{count} {layer was|layers were} skipped",
			rises(metric("consensus_layers_missed_total"), 0, 15*time.Minute)),
		symptom("Proposals were late",
			rises(metric("consensus_proposals_late_total"), 0, 10*time.Minute)),
		symptom("Votes on {subject} expired before they were published",
			rises(
				metric("gossip_local_messages_total").by("topic").where("outcome", "expired"),
				0, 15*time.Minute)),
		symptom("A message has waited {duration} in the {subject} queue of {service}",
			exceeds(metric("*_bus_queue_oldest_seconds").by("subject"), 15)),
		symptom("{service} dropped {count} {subject} {message|messages}",
			rises(metric("*_bus_queue_dropped_total").by("subject"), 0, 5*time.Minute)),
		symptom("{service} returned busy {count} {time|times} on {subject}",
			rises(metric("*_bus_queue_rejected_total").by("subject"), 0, 5*time.Minute)),
		symptom("{service} is using all of its connections",
			exhaustedPools),
		symptom("{percent} of calls to {subject} are slow",
			slowAPICalls),
		symptom("The certifier refused {count} {request|requests} because too many were queued",
			rises(certified("429"), 0, 15*time.Minute)),
	),
	Latency: mainnetLayer,
	CanCause: []string{
		"RequestsFailing", "DutyFailed", "LayersBehind", "ConsensusFailing", "FinalityDelayed", "EligibilitiesLost",
	},
	Meaning: "Work arrives faster than a process can handle it, so it is queued, late or dropped. Late proposals, " +
		"skipped layers and lost leases cost rewards. Dropped gossip is fetched later.",
	Diagnosis: "Check CPU, memory and disk load on the machine and on Postgres, and the Bus and Database dashboards. " +
		"For a queue, see `/debug/pprof/goroutine?debug=2` with `--pprof-server`.",
	Resolution: "Find the bottleneck: CPU, memory, a disk or Postgres. The node only sees the delay. A single spike, " +
		"or a process that was paused, needs no action.",
}

// logLinesDropped is no sign of an overloaded machine, and so it explains no other problem.
var logLinesDropped = &Problem{
	Name: "LogLinesDropped", Severity: Warning, Window: 10 * time.Minute,
	Check:   rises(metric("process_log_lines_dropped_total"), 0, 10*time.Minute),
	Summary: "A process dropped {count} log {line|lines}",
	Meaning: "The log consumer, or the disk with the log file, is too slow. The node keeps running because logging " +
		"never blocks.",
	Diagnosis:  "Check the container's log driver or the program that reads the output, and `dmesg` for disk errors.",
	Resolution: "Check the log consumer, or use a higher `--log-level`. The dropped lines are lost.",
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
