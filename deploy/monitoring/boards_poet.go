package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// networkService is the label that the chart gives each PoET, bootnode, certifier and bootstrap server.
const networkService = "network_service"

// serverErrors matches the HTTP statuses of a server's own faults.
const serverErrors = `5\d\d`

func poetBoard() *dashboard.DashboardBuilder {
	b := poetDetails.board()
	addRounds(b)
	addRequests(b)
	return b
}

func addRounds(b *dashboard.DashboardBuilder) {
	perPoET := func(expr string) string { return highest(expr, networkService) }
	b.WithRow(row("Rounds")).
		WithPanel(number("Open round", units.NoUnit, perPoET("smeshery_poet_open_round")).
			shows("The round for which each PoET accepts registrations.").
			noLimit("It should increase once per epoch.")).
		WithPanel(number("Current round", units.NoUnit, perPoET("smeshery_poet_work_round")).
			shows("The round that each PoET is working on.").
			noLimit("It is 0 between rounds, such as during the cycle gap.")).
		WithPanel(number("Open round members", units.NoUnit, perPoET("smeshery_poet_members")).
			shows("The registrations for the open round of each PoET.").
			noLimit("Most arrive shortly before registration closes.")).
		WithPanel(number("Registration closes in", units.Seconds, perPoET("smeshery_poet_registration_closes_seconds")).
			shows("The time until the open round of each PoET begins.").
			noLimit("Do not stop a PoET shortly before that.")).
		WithPanel(number("Rounds proved", units.NoUnit,
			inTimeRange("smeshery_poet_rounds_proved_total", networkService)).
			shows("The rounds that each PoET has proved in the selected time range.").
			noLimit("It should be one per epoch.")).
		WithRow(row("Work")).
		WithPanel(graph("Leaves", units.Short, query(perPoET("smeshery_poet_leaves"))).
			shows("The leaves of the round in progress.").
			noLimit("The line should rise steadily until the round ends.")).
		WithPanel(graph("Leaves per second", units.OpsPerSecond,
			query(perPoET("clamp_min(deriv(smeshery_poet_leaves"+rate+"), 0)"))).
			shows("The speed of each PoET.").
			noLimit("A drop during a round gives all members less weight.")).
		WithPanel(graph("Members", units.Short, query(perPoET("smeshery_poet_members"))).
			shows("The registrations for the open round.").
			noLimit("Far fewer than in the last round mean that clients cannot register."))
}

func addRequests(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Requests")).
		WithPanel(graph("Requests", units.OpsPerSecond,
			query(perSecond("smeshery_poet_request_seconds_count", "operation", "status"))).
			shows("The requests to the PoETs, by HTTP status.").
			badLines(serverErrors, "a status of 500 or above.")).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			query(quantile("smeshery_poet_request_seconds", "operation"))).
			shows("The duration of the requests to the PoETs.").
			noLimit("Slow registrations matter shortly before a round begins.")).
		WithPanel(poetRequests("Local identities' requests")).
		WithRow(row("Bootstrap server and certifier, if you run them")).
		WithPanel(graph("Overdue documents", units.Seconds,
			query(orZero(highest("smeshery_bootstrap_overdue_seconds", "document")))).
			shows("How long an unpublished bootstrap document has been overdue.").
			badFrom(aboveZero, "more than 0. The network's nodes are waiting for that document.")).
		WithPanel(graph("Document requests", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_bootstrap_requests_total", "document", "status")))).
			shows("The requests to the bootstrap server. Most ask for documents that do not exist yet.").
			badLines(serverErrors, "a status of 500 or above.")).
		WithPanel(graph("Certificate requests", units.OpsPerSecond,
			query(orZero(sum(ofOurProcesses("rate(certifier_requests_total"+rate+")"), "status")))).
			shows("The requests to the certifier, by HTTP status.").
			badLines(serverErrors+"|429", "a status of 500 or above, and 429, which means that it is overloaded."))
}
