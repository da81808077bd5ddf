package problems

import "time"

var poetProblems = []*Problem{
	{
		Name: "PoetWorkStalled", For: 2 * time.Minute, Severity: Critical,
		Check: func(m Metrics) Values {
			leaves := metric("poet_leaves")
			return m.Value(leaves).above(0).and(m.Rise(leaves, 5*time.Minute).below(1))
		},
		Summary:    "The PoET's current round makes no progress",
		Meaning:    "Sequential work has stopped. Every lost minute costs ticks of all members.",
		Diagnosis:  "CPU of the process (one core must be busy), its disk, its logs.",
		Resolution: "Restart it: the round resumes from its last checkpoint. Reserve a core for it.",
	},
	{
		Name: "PoetRequestsFailing", For: time.Minute, Severity: Warning,
		Check:      rises(metric("poet_request_seconds").by("operation").where("status", "5.."), 0, 10*time.Minute),
		Summary:    "The PoET returns internal errors for {subject}",
		Meaning:    "Members cannot register or fetch proofs.",
		Diagnosis:  "Logs of poet; dashboard Database for its pool.",
		Resolution: "Restore Postgres or add replicas; clients retry until the round begins.",
	},
	{
		Name: "PoetProofMissing", For: time.Minute, Severity: Critical,
		Check: func(m Metrics) Values {
			open, work := m.Value(metric("poet_open_round")), m.Value(metric("poet_work_round"))
			behind := open.with(work, func(open, work float64) float64 { return open - 1 - work })
			return behind.above(1).and(m.Value(metric("poet_leaves")).above(0))
		},
		Summary:    "The PoET is {count} rounds behind",
		Meaning:    "The PoET is behind its schedule, so proofs miss the deadlines of their members.",
		Diagnosis:  "Logs of poet: `round skipped`, `round lost`, `leader failed; retrying`.",
		Resolution: "Make sure that a process holds the lease (NoLeaseHeld) and has the files of its rounds.",
	},
}
