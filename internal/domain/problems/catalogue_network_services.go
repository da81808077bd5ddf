package problems

import "time"

// certified selects the certifier's requests whose status matches.
func certified(status string) Query {
	return metric("certifier_requests_total").where("status", status)
}

var networkServicesProblems = []*Problem{
	{
		Name: "CertifierRejectsAll", For: 10 * time.Minute, Severity: Warning,
		Check: func(m Metrics) Values {
			return m.Rise(certified("403"), time.Hour).above(2).and(m.Rise(certified("200"), time.Hour).below(1))
		},
		Summary: "The certifier rejected {count} {proof|proofs} in an hour and accepted none",
		Meaning: "Either the certifier has the PoST parameters of another network, so no identity gets a " +
			"certificate, or a client is sending invalid proofs.",
		Diagnosis:  "Compare the certifier's `post_cfg` and `init_cfg` with the `post` section of the network config.",
		Resolution: "Correct the parameters and restart the certifier. If they already match, no action is needed.",
	},
	{
		Name: "PoetFlooded", Severity: Warning,
		// Four bits are half a million new keys in one round, and sixteen times the work for the next one.
		Check:   exceeds(metric("poet_newcomer_extra_bits"), 3),
		Summary: "A new identity needs {count} more {bit|bits} of work to register with the PoET",
		Meaning: "A very large number of keys without an ATX have registered for the open round. Each bit doubles " +
			"the work for the next such key. Identities with an ATX or a certificate register as usual.",
		Diagnosis: "Check the metrics `smeshery_poet_members` and `smeshery_poet_newcomer_extra_bits`. A PoET knows " +
			"the ATXs only if it shares the database of a synced node.",
		Resolution: "Run a certifier, so that new identities register with their PoST data and need no further work. " +
			"The problem clears when the round ends.",
	},
	BootstrapDocumentOverdue,
}

// BootstrapDocumentOverdue is a problem that the gateway refers to.
var BootstrapDocumentOverdue = &Problem{
	Name: "BootstrapDocumentOverdue", For: time.Minute, Severity: Critical,
	Check:   exceeds(metric("bootstrap_overdue_seconds").by("document"), 0),
	Logs:    []string{"bootstrap document not published; retrying"},
	Summary: "Bootstrap document {subject} is overdue by {duration}",
	Meaning: "The network may need this document for its current or next epoch. Without a beacon the epoch has no " +
		"ballots and no rewards.",
	Diagnosis: "The log message `bootstrap document not published; retrying` has the reason.",
	Resolution: "If the node is not synced, connect it to peers. If it has no ATXs for the epoch, no identity has " +
		"published one: check the PoETs and the identities. The document is then published for the next epoch.",
}
