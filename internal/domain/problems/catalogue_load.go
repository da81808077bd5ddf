package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

var overloaded = &Problem{
	Name: "Overloaded", For: time.Minute, Severity: Warning, Event: true,
	Code: health.Overloaded,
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
	Name: "LogLinesDropped", Severity: Warning, Event: true,
	Code:    health.LogLinesDropped,
	Summary: "A process dropped {count} log {line|lines}",
	Meaning: "The log consumer, or the disk with the log file, is too slow. The node keeps running because logging " +
		"never blocks.",
	Diagnosis:  "Check the container's log driver or the program that reads the output, and `dmesg` for disk errors.",
	Resolution: "Check the log consumer, or use a higher `--log-level`. The dropped lines are lost.",
}
