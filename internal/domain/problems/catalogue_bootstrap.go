package problems

import "time"

var bootstrapProblems = []*Problem{
	{
		Name: "BootstrapDocumentOverdue", For: time.Minute, Severity: Critical,
		Check:   exceeds(metric("bootstrap_overdue_seconds").by("document"), 0),
		Logs:    []string{"bootstrap document not published; retrying"},
		Summary: "The bootstrap document {subject} is overdue by {duration}",
		Meaning: "The network may need this document for its next or its current epoch. Without a beacon the epoch " +
			"has no ballots and no rewards.",
		Diagnosis: "The log `bootstrap document not published; retrying` has the reason.",
		Resolution: "If the node is not synced, give it peers. If it has no ATXs for the epoch, no identity has " +
			"published one: check the PoETs and the identities. The document is then published for the next epoch.",
	},
	{
		Name: "BootstrapFallbackPublished", Severity: Warning, Window: time.Hour,
		Check:   rises(metric("bootstrap_published_total").by("document").where("reason", "fallback"), 0, time.Hour),
		Summary: "The bootstrap server has published a fallback: {subject}",
		Meaning: "This node had no result of the beacon protocol, or the network made no block for a whole epoch. " +
			"Nodes that cannot reach the bootstrap server may lose the epoch.",
		Diagnosis:  "Whether this node was restarted at the start of the epoch; the problems of other nodes.",
		Resolution: "The network continues by itself. If this repeats, find out why the protocols fail.",
	},
	{
		Name: "BootstrapRequestsFailing", For: outlastsBurst, Severity: Warning, Window: quietTime,
		Check:      rises(metric("bootstrap_requests_total").by("document").where("status", "5.."), 0, quietTime),
		Summary:    "The bootstrap server cannot send {subject}",
		Meaning:    "Nodes cannot download the active set or the checkpoint.",
		Diagnosis:  "Whether Postgres is available, and whether the file of `--checkpoint-file` can be read.",
		Resolution: "Restore Postgres or the file. Nodes repeat their requests for documents.",
	},
}
