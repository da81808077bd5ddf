package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func busBoard() *dashboard.DashboardBuilder {
	return board("bus", "Bus").
		WithRow(row("Queues")).
		WithPanel(graph("Length", units.Short,
			each(onBus(), "sum by (subject) (smeshery_SERVICE_bus_queue_length)")...,
		)).
		WithPanel(graph("Bytes", units.BytesIEC, each(onBus(), "sum(smeshery_SERVICE_bus_queue_bytes)")...)).
		WithPanel(graph("Oldest message", units.Seconds,
			each(onBus(), "max by (subject) (smeshery_SERVICE_bus_queue_oldest_seconds)")...,
		)).
		WithPanel(graph("Dropped", units.OpsPerSecond,
			each(onBus(), perSecond("smeshery_SERVICE_bus_queue_dropped_total", "subject"))...,
		)).
		WithPanel(graph("Refused as busy", units.OpsPerSecond,
			each(onBus(), perSecond("smeshery_SERVICE_bus_queue_rejected_total", "subject"))...,
		)).
		WithRow(row("Calls")).
		WithPanel(graph("Requests sent", units.OpsPerSecond,
			each(callers(), orZero(perSecond("smeshery_SERVICE_bus_calls_total", "code")))...,
		)).
		WithPanel(graph("Failed requests", units.OpsPerSecond,
			each(callers(), orZero(perSecond(`smeshery_SERVICE_bus_calls_total{code!="ok"}`, "subject", "code")))...,
		)).
		WithPanel(graph("Requests handled", units.OpsPerSecond,
			each(servers(), perSecond("smeshery_SERVICE_bus_requests_total", "code"))...,
		)).
		WithPanel(graph("Request duration, 95th percentile", units.Seconds,
			each(servers(), quantile("smeshery_SERVICE_bus_request_seconds", "subject"))...,
		)).
		WithPanel(graph("Panics of handlers", units.Short,
			each(onBus(), orZero(increase("smeshery_SERVICE_bus_panics_total", "subject")))...,
		)).
		WithRow(row("Streams")).
		WithPanel(graph("Messages", units.Short,
			query("max by (stream) (smeshery_gossip_stream_messages)"),
		).Description("GOSSIP_OUT and GOSSIP_ROUND have unpublished messages.")).
		WithPanel(graph("Size", units.BytesIEC, query("max by (stream) (smeshery_gossip_stream_bytes)"))).
		WithPanel(graph("Oldest message", units.Seconds,
			query("max by (stream) (smeshery_gossip_stream_oldest_seconds)"),
		)).
		WithPanel(graph("Consumers", units.Short, query("max by (stream) (smeshery_gossip_stream_consumers)")))
}

// callers are the services that send requests, servers those that handle them.
func callers() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip", "post_worker"}
}
func servers() []string { return []string{"activation", "consensus", "state"} }

func databaseBoard() *dashboard.DashboardBuilder {
	return board("database", "Database").
		WithRow(row("Server")).
		WithPanel(number("Available", units.NoUnit,
			query("min("+anyOf(onPostgres(), "smeshery_SERVICE_database_up")+")"),
		).Description("1 if all services can reach it.")).
		WithPanel(number("Size", units.BytesIEC, query("max(smeshery_state_database_size_bytes)"))).
		WithPanel(number("Connections", units.PercentUnit,
			query("max(smeshery_state_database_server_connections) / "+
				"max(smeshery_state_database_server_connections_limit)"),
		)).
		WithPanel(number("Oldest transaction", units.Seconds,
			query("max(smeshery_state_database_oldest_transaction_seconds)"),
		)).
		WithRow(row("Pools")).
		WithPanel(graph("Connections used", units.PercentUnit,
			each(onPostgres(), `sum(smeshery_SERVICE_database_connections{state="used"}) / `+
				`sum(smeshery_SERVICE_database_connections_limit)`)...,
		)).
		WithPanel(graph("Connections", units.Short,
			each(onPostgres(), "sum by (state) (smeshery_SERVICE_database_connections)")...,
		)).
		WithPanel(graph("Wait for a connection, mean", units.Seconds,
			each(onPostgres(), "sum(rate(smeshery_SERVICE_database_acquire_seconds_total"+rate+
				")) / sum(rate(smeshery_SERVICE_database_acquires_total"+rate+"))")...,
		)).
		WithPanel(graph("Waits for a connection", units.OpsPerSecond,
			each(onPostgres(), perSecond("smeshery_SERVICE_database_acquire_waits_total"))...,
		)).
		WithRow(row("Queries")).
		WithPanel(graph("Queries and batches", units.OpsPerSecond,
			each(onPostgres(), perSecond("smeshery_SERVICE_database_query_seconds_count"))...,
		)).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			each(onPostgres(), quantile("smeshery_SERVICE_database_query_seconds"))...,
		)).
		WithPanel(graph("Errors", units.OpsPerSecond,
			each(onPostgres(), orZero(perSecond("smeshery_SERVICE_database_query_errors_total", "class")))...,
		).Description("By class of SQLSTATE.")).
		WithRow(row("Outboxes")).
		WithPanel(graph("Pending rows", units.Short, each(outboxes(), "max(smeshery_SERVICE_outbox_pending_rows)")...)).
		WithPanel(graph("Oldest row", units.Seconds,
			each(outboxes(), "max(smeshery_SERVICE_outbox_oldest_seconds)")...,
		)).
		WithPanel(graph("Published", units.OpsPerSecond,
			each(outboxes(), perSecond("smeshery_SERVICE_outbox_published_total"))...,
		)).
		WithPanel(graph("Failed attempts", units.OpsPerSecond,
			each(outboxes(), perSecond("smeshery_SERVICE_outbox_failed_total"))...,
		)).
		WithRow(row("Disk space")).
		WithPanel(stacked("Tables by service", units.BytesIEC,
			each([]string{"activation", "consensus", "poet", "state"},
				"max(smeshery_SERVICE_database_schema_bytes)")...,
		)).
		WithPanel(graph("Free disk space", units.BytesIEC,
			query("min by (directory) (smeshery_process_disk_free_bytes)"),
		)).
		WithPanel(graph("Processes that cannot work", units.Short,
			named("{{component}}: {{cause}}", "sum by (component, cause) (smeshery_process_unable)"),
		)).
		WithPanel(graph("Dropped lines of logs", units.Short,
			query("sum(increase(smeshery_process_log_lines_dropped_total[5m]))"),
		)).
		WithPanel(graph("Certificates that expire within four weeks", units.Short,
			query(orZero("count by (certificate) (smeshery_process_certificate_remaining_seconds < 28 * 86400)")),
		)).
		WithPanel(graph("Hit rate of the account cache", units.PercentUnit,
			named("hits", orZero("sum(rate(smeshery_state_cache_hits_total"+rate+")) / "+
				"(sum(rate(smeshery_state_cache_hits_total"+rate+")) + "+
				"sum(rate(smeshery_state_cache_misses_total"+rate+")))")),
		).Description("Share of reads from the cache."))
}

func apiBoard() *dashboard.DashboardBuilder {
	return board("api", "API and processes").
		WithRow(row("Calls")).
		WithPanel(graph("gRPC calls", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_calls_total", "listener", "code"))),
		)).
		WithPanel(graph("gRPC, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_api_gateway_call_seconds", "method"))),
		)).
		WithPanel(graph("Open streams", units.Short, named("streams", "sum(smeshery_api_gateway_open_streams)"))).
		WithPanel(graph("Rejected calls", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_rejected_calls_total", "reason"))),
		)).
		WithPanel(graph("HTTP requests", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_api_gateway_http_request_seconds_count", "code"))),
		)).
		WithPanel(graph("HTTP, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_api_gateway_http_request_seconds", "handler"))),
		)).
		WithPanel(graph("Panics", units.Short, named("panics", increase("smeshery_api_gateway_panics_total")))).
		WithRow(row("Connections")).
		WithPanel(graph("Open", units.Short,
			named("API {{listener}}", orZero("sum by (listener) (smeshery_api_gateway_open_connections)")),
			named("post-services {{listener}}", orZero("sum by (listener) (smeshery_activation_open_connections)")),
			named("PoET {{listener}}", orZero("sum by (listener) (smeshery_poet_open_connections)")),
		)).
		WithPanel(graph("Closed because of a limit", units.OpsPerSecond,
			named("API {{listener}} {{reason}}",
				orZero(perSecond("smeshery_api_gateway_closed_connections_total", "listener", "reason"))),
			named("post-services {{listener}} {{reason}}",
				orZero(perSecond("smeshery_activation_closed_connections_total", "listener", "reason"))),
			named("PoET {{listener}} {{reason}}",
				orZero(perSecond("smeshery_poet_closed_connections_total", "listener", "reason"))),
		)).
		WithRow(row("Processes")).
		WithPanel(graph("Cores used", units.Short, named("{{instance}}", "rate(process_cpu_seconds_total"+rate+")"))).
		WithPanel(graph("Memory", units.BytesIEC, named("{{instance}}", "process_resident_memory_bytes"))).
		WithPanel(graph("Goroutines", units.Short, named("{{instance}}", "go_goroutines"))).
		WithPanel(graph("Open files", units.PercentUnit, named("{{instance}}", "process_open_fds / process_max_fds"))).
		WithPanel(graph("Versions", units.Short, query("count by (version) (smeshery_build_info)")))
}
