package problems

import "time"

var proofDelay = metric("poet_proof_delay_ratio")

var poetProblems = []*Problem{
	{
		Name: "PoetWorkStalled", For: 2 * time.Minute, Severity: Critical,
		Check: func(m Metrics) Values {
			leaves := metric("poet_leaves")
			// The leaves also stand still while the proof is computed.
			inRound := m.Value(proofDelay).when(func(delay float64) bool { return delay == 0 })
			return m.Value(leaves).above(0).and(inRound).and(m.Rise(leaves, 5*time.Minute).below(1))
		},
		CanCause:   []string{"PoetProofMissing"},
		Summary:    "The PoET's current round makes no progress",
		Meaning:    "Sequential work has stopped. Every lost minute costs ticks of all members.",
		Diagnosis:  "CPU of the process (one core must be busy), its disk, its logs.",
		Resolution: "Restart it: the round resumes from its last checkpoint. Reserve a core for it.",
	},
	{
		Name: "PoetRequestsFailing", For: outlastsBurst, Severity: Warning, Window: quietTime,
		Check:      rises(metric("poet_request_seconds").by("operation").where("status", "5.."), 0, quietTime),
		CanCause:   []string{"PoetFailing"},
		Summary:    "The PoET returns internal errors for {subject}",
		Meaning:    "Members cannot register or fetch proofs.",
		Diagnosis:  "Logs of poet; dashboard Database for its pool.",
		Resolution: "Restore Postgres, or add cores or replicas; clients retry until the round begins.",
	},
	{
		Name: "PoetFlooded", Severity: Warning,
		// Four bits are half a million new keys in one round, and sixteen times the work for the next one.
		Check:   exceeds(metric("poet_newcomer_extra_bits"), 3),
		Summary: "A new identity needs {count} more bits of work to register at the PoET",
		Meaning: "Very many keys without an ATX have registered for the open round. Each bit doubles the work " +
			"for the next such key. Identities with an ATX or a certificate register as usual.",
		Diagnosis: "The metrics `smeshery_poet_members` and `smeshery_poet_newcomer_extra_bits`. A PoET knows the " +
			"ATXs only if it shares the database of a synced node.",
		Resolution: "Run a certifier, so that new identities register with their PoST data and need no further work. " +
			"The problem ends with the round.",
	},
	{
		Name: "PoetProofMissing", For: time.Minute, Severity: Critical,
		Check:    exceeds(proofDelay, 0.1),
		CanCause: []string{"PoetFailing"},
		Summary:  "The PoET has no proof after {percent} of the cycle gap",
		Meaning: "The round has ended. Its members need the proof to begin theirs, and lose an epoch if they do not " +
			"finish within the gap.",
		Diagnosis:  "Logs of poet: `round proved`, `leader failed; retrying`; CPU and disk of the process.",
		Resolution: "Make sure that a process holds the lease (NoLeaseHeld) and has the files of its rounds.",
	},
}
