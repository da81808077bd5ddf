package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

var networkServicesProblems = []*Problem{
	{
		Name: "CertifierRejectsAll", For: 10 * time.Minute, Severity: Warning,
		Code:    health.CertifierRejectsAll,
		Summary: "The certifier has rejected all proofs for {duration}",
		Meaning: "Either the certifier has the PoST parameters of another network, so no identity gets a " +
			"certificate, or a client is sending invalid proofs.",
		Diagnosis:  "Compare the certifier's `post_cfg` and `init_cfg` with the `post` section of the network config.",
		Resolution: "Correct the parameters and restart the certifier. If they already match, no action is needed.",
	},
	{
		Name: "PoetFlooded", Severity: Warning,
		Code:    health.PoetFlooded,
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
	Code:    health.BootstrapDocumentOverdue,
	Summary: "Bootstrap document {subject} is overdue by {duration}",
	Meaning: "The network may need this document for its current or next epoch. Without a beacon the epoch has no " +
		"ballots and no rewards.",
	Diagnosis: "The log message `bootstrap document not published; retrying` has the reason.",
	Resolution: "If the node is not synced, connect it to peers. If it has no ATXs for the epoch, no identity has " +
		"published one: check the PoETs and the identities. The document is then published for the next epoch.",
}
