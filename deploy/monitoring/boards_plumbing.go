package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func busBoard() *dashboard.DashboardBuilder {
	b := busDetails.board()
	addQueues(b)
	addBusCalls(b)
	return b
}

// queuesAbove returns a line only for the queues whose value exceeds a limit, because a node has over a hundred.
func queuesAbove(limit, perSubject string) *prometheus.DataqueryBuilder {
	return named("{{service}} {{subject}}", orZero(anyOf(onBus(), perSubject+" > "+limit)))
}

func addQueues(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Queues")).
		WithPanel(graph("Length", units.Short, each(onBus(), sum("smeshery_SERVICE_bus_queue_length"))...).
			shows("Messages waiting for a handler, across all of a service's queues.").
			noLimit("A queue that never drains has a handler that is too slow.")).
		WithPanel(graph("Bytes", units.BytesIEC, each(onBus(), sum("smeshery_SERVICE_bus_queue_bytes"))...).
			shows("The size of the messages waiting for a handler.").
			noLimit("They count toward their process's memory usage.")).
		WithPanel(graph("Oldest message", units.Seconds,
			queuesAbove("1", highest("smeshery_SERVICE_bus_queue_oldest_seconds", "subject"))).
			shows("The age of the oldest message in each queue that is more than a second behind.").
			badFrom(15, "more than 15 seconds. A handler hangs or is too slow.")).
		WithPanel(graph("Dropped", units.OpsPerSecond,
			queuesAbove("0", perSecond("smeshery_SERVICE_bus_queue_dropped_total", "subject"))).
			shows("The messages that a full queue has dropped for newer ones.").
			badFrom(aboveZero, "more than 0.")).
		WithPanel(graph("Refused as busy", units.OpsPerSecond,
			queuesAbove("0", perSecond("smeshery_SERVICE_bus_queue_rejected_total", "subject"))).
			shows("The messages that a full queue has rejected.").
			badFrom(aboveZero, "more than 0 for longer than a minute."))
}

// callers are the services that send requests.
func callers() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip"}
}

// servers are the services that handle requests.
func servers() []string { return []string{"activation", "consensus", "state"} }

func addBusCalls(b *dashboard.DashboardBuilder) {
	const faults = "unavailable|internal|late|failed"
	b.WithRow(row("Calls")).
		WithPanel(graph("Requests sent", units.OpsPerSecond,
			each(callers(), orZero(perSecond("smeshery_SERVICE_bus_calls_total", "code")))...).
			shows("Each service's requests to other services, by response code.").
			badLines(faults, "requests that were late or failed, or that no service received.")).
		WithPanel(graph("Failed requests", units.OpsPerSecond,
			each(callers(), orZero(perSecond(`smeshery_SERVICE_bus_calls_total{code!="ok"}`, "subject", "code")))...).
			shows("Requests whose response was not ok, by subject.").
			badLines(faults, "requests that keep being late or failing, or that no service receives.")).
		WithPanel(graph("Requests handled", units.OpsPerSecond,
			each(servers(), perSecond("smeshery_SERVICE_bus_requests_total", "code"))...).
			shows("Requests handled by each service, by response code.").
			badLines(faults, "requests that were late or failed.")).
		WithPanel(graph("Request duration, 95th percentile", units.Seconds,
			each(servers(), quantile("smeshery_SERVICE_bus_request_seconds", "subject"))...).
			shows("The time from receiving a request to responding, including queue time.").
			noLimit("If all subjects become slower together, look at the database.")).
		WithPanel(graph("Handler panics", units.Short,
			each(onBus(), orZero(increase("smeshery_SERVICE_bus_panics_total", "subject")))...).
			shows("The handlers that have panicked.").
			badFrom(aboveZero, "more than 0. It is a bug, so please report it with the log."))
}

func apiBoard() *dashboard.DashboardBuilder {
	b := apiDetails.board()
	addAPICalls(b)
	addConnections(b)
	addProcesses(b)
	return b
}

func addAPICalls(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Calls")).
		WithPanel(graph("gRPC calls", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_calls_total", "listener", "code")))).
			shows("Completed gRPC calls, by status code.").
			badLines("Internal|Unknown|Unavailable|DataLoss", "codes that indicate a fault in the node.")).
		WithPanel(graph("gRPC, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_api_gateway_call_seconds", "method")))).
			shows("The duration of gRPC calls. A stream counts until it ends.").
			badFrom(5, "more than five seconds, except for streams.")).
		WithPanel(graph("Open streams", units.Short, named("streams", sum("smeshery_api_gateway_open_streams"))).
			shows("The gRPC streams that clients have open.").
			noLimit("A line that only rises indicates a client that does not close its streams.")).
		WithPanel(graph("Rejected calls", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_rejected_calls_total", "reason")))).
			shows("Calls rejected by API limits, by exhausted resource.").
			badFrom(aboveZero, "more than 0, if the clients are your own.")).
		WithPanel(graph("HTTP requests", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_http_request_seconds_count", "code")))).
			shows("The requests to the JSON API, by HTTP status.").
			badLines(serverErrors, "a status of 500 or above.")).
		WithPanel(graph("HTTP, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_api_gateway_http_request_seconds", "handler")))).
			shows("The duration of requests to the JSON API.").
			badFrom(5, "more than five seconds, except for streams.")).
		WithPanel(graph("Panics", units.Short, named("panics", increase("smeshery_api_gateway_panics_total"))).
			shows("API handlers that panicked.").
			badFrom(aboveZero, "more than 0. It is a bug, so please report it with the log."))
}

func addConnections(b *dashboard.DashboardBuilder) {
	listening := []string{"api_gateway", "activation", "poet"}
	b.WithRow(row("Connections")).
		WithPanel(graph("Open", units.Short,
			each(listening, orZero(sum("smeshery_SERVICE_open_connections", "listener")))...).
			shows("Connections from API clients, post-services and PoET clients.").
			noLimit("The next panel shows whether they reach a limit.")).
		WithPanel(graph("Closed because of a limit", units.OpsPerSecond,
			each(listening, orZero(perSecond("smeshery_SERVICE_closed_connections_total", "listener", "reason")))...).
			shows("The connections that the node has closed because of a limit.").
			badFrom(aboveZero, "more than 0, if the clients are your own."))
}

func addProcesses(b *dashboard.DashboardBuilder) {
	perProcess := func(title, unit, expr string) *panel {
		return graph(title, unit, named("{{instance}}", ofOurProcesses(expr)))
	}
	b.WithRow(row("Processes")).
		WithPanel(perProcess("Cores used", units.Short, "rate(process_cpu_seconds_total"+rate+")").
			shows("CPU cores used by each Smeshery process.").
			noLimit("A flat top means that the process has reached the limit of its machine or its container.")).
		WithPanel(perProcess("Memory", units.BytesIEC, "process_resident_memory_bytes").
			shows("Resident memory of each Smeshery process.").
			noLimit("Compare it with the limit of the machine or the container.")).
		WithPanel(perProcess("Goroutines", units.Short, "go_goroutines").
			shows("Goroutines in each Smeshery process.").
			noLimit("They grow with identities and peers. Growth for any other reason is a leak.")).
		WithPanel(perProcess("Open files", units.PercentUnit, "process_open_fds / process_max_fds").
			shows("Open files and connections of each Smeshery process, as a share of its limit.").
			badFrom(0.9, "more than 90%. At the limit, the process cannot open files or connections.")).
		WithPanel(graph("Versions", units.Short, query(count(buildInfo, "version"))).
			shows("The processes that run each release.").
			noLimit("Except during an upgrade, a node should run one release."))
}
