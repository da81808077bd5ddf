package problems

import "time"

// certified selects the certifier's requests whose status matches.
func certified(status string) Query {
	return metric("certifier_requests_total").where("status", status)
}

var certifierProblems = []*Problem{
	{
		Name: "CertifierFailing", For: time.Minute, Severity: Warning, Window: 10 * time.Minute,
		Check:   rises(certified("5.."), 0, 10*time.Minute),
		Logs:    []string{"certifying failed"},
		Summary: "The certifier returns internal errors",
		Meaning: "Identities get no certificate. They register at the PoETs with a proof of work instead, which " +
			"takes longer.",
		Diagnosis:  "Logs of the certifier for `certifying failed`; its memory, since RandomX needs 256 MiB.",
		Resolution: "Fix the error in the log, and restart the certifier. It has no state.",
	},
	{
		Name: "CertifierOverloaded", For: 10 * time.Minute, Severity: Warning,
		Check:   rises(certified("429"), 0, 20*time.Minute),
		Summary: "The certifier refused {count} requests because too many were waiting",
		Meaning: "More proofs arrive than the certifier verifies. Nodes retry, and then register with a proof of " +
			"work.",
		Diagnosis: "`certifier_requests_total` by status. Many responses with the status 403 mean that a client " +
			"sends invalid proofs.",
		Resolution: "Add replicas or cores, or raise `limits.max_pending_requests`. Limit a hostile client at the " +
			"load balancer.",
	},
	{
		Name: "CertifierRejectsAll", For: 10 * time.Minute, Severity: Warning,
		Check: func(m Metrics) Values {
			return m.Rise(certified("403"), time.Hour).above(2).and(m.Rise(certified("200"), time.Hour).below(1))
		},
		Summary: "The certifier rejected {count} proofs in an hour, and accepted none",
		Meaning: "Either the certifier has the PoST parameters of another network, so that no identity gets a " +
			"certificate, or a client sends invalid proofs.",
		Diagnosis:  "Compare `post_cfg` and `init_cfg` of the certifier with the section `post` of the network's file.",
		Resolution: "Correct the parameters, and restart the certifier. If they are equal, nothing needs to be done.",
	},
}
