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
			noLimit("It should rise once in an epoch.")).
		WithPanel(number("Current round", units.NoUnit, perPoET("smeshery_poet_work_round")).
			shows("The round on which each PoET works.").
			noLimit("It is 0 while the PoET works on no round, such as in the cycle gap.")).
		WithPanel(number("Members of the open round", units.NoUnit, perPoET("smeshery_poet_members")).
			shows("The registrations for the open round of each PoET.").
			noLimit("Most arrive shortly before registration closes.")).
		WithPanel(number("Registration closes in", units.Seconds, perPoET("smeshery_poet_registration_closes_seconds")).
			shows("The time until the open round of each PoET begins.").
			noLimit("Do not stop a PoET shortly before that.")).
		WithPanel(number("Rounds proved", units.NoUnit,
			inTimeRange("smeshery_poet_rounds_proved_total", networkService)).
			shows("The rounds that each PoET has proved in the selected time range.").
			noLimit("It should be one for each epoch.")).
		WithRow(row("Work")).
		WithPanel(graph("Leaves", units.Short, query(perPoET("smeshery_poet_leaves"))).
			shows("The leaves of the round in progress.").
			noLimit("The line should rise steadily until the round ends.")).
		WithPanel(graph("Leaves per second", units.OpsPerSecond,
			query(perPoET("clamp_min(deriv(smeshery_poet_leaves"+rate+"), 0)"))).
			shows("The speed of each PoET.").
			noLimit("A fall during a round gives all members less weight.")).
		WithPanel(graph("Members", units.Short, query(perPoET("smeshery_poet_members"))).
			shows("The registrations for the open round.").
			noLimit("Far fewer than in the last round mean that clients cannot register."))
}

func addRequests(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Requests")).
		WithPanel(graph("Requests", units.OpsPerSecond,
			query(perSecond("smeshery_poet_request_seconds_count", "operation", "status"))).
			shows("The requests to the PoETs, by HTTP status.").
			badLines(serverErrors, "a status from 500 on.")).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			query(quantile("smeshery_poet_request_seconds", "operation"))).
			shows("The duration of the requests to the PoETs.").
			noLimit("Slow registrations matter shortly before a round begins.")).
		WithPanel(poetRequests("Requests of local identities")).
		WithRow(row("Bootstrap server and certifier, if you run them")).
		WithPanel(graph("Overdue documents", units.Seconds,
			query(orZero(highest("smeshery_bootstrap_overdue_seconds", "document")))).
			shows("For how long a document of the bootstrap server has been due, but not published.").
			badFrom(aboveZero, "more than 0. The nodes of the network wait for that document.")).
		WithPanel(graph("Requests for documents", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_bootstrap_requests_total", "document", "status")))).
			shows("The requests to the bootstrap server. Most ask for documents that do not exist yet.").
			badLines(serverErrors, "a status from 500 on.")).
		WithPanel(graph("Requests for certificates", units.OpsPerSecond,
			query(orZero(sum(ofOurProcesses("rate(certifier_requests_total"+rate+")"), "status")))).
			shows("The requests to the certifier, by HTTP status.").
			badLines(serverErrors+"|429", "a status from 500 on, and 429, which means that it is overloaded."))
}
