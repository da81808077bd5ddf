package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func databaseBoard() *dashboard.DashboardBuilder {
	b := databaseDetails.board()
	addServer(b)
	addPools(b)
	addOutboxes(b)
	addDiskSpace(b)
	return b
}

func addServer(b *dashboard.DashboardBuilder) {
	const prefix = "smeshery_state_database_"
	available := lowest(anyOf(onPostgres(), "smeshery_SERVICE_database_up"))
	connections := highest(prefix + "server_connections / " + prefix + "server_connections_limit")
	oldest := highest(prefix + "oldest_transaction_seconds")
	b.WithRow(row("Server")).
		WithPanel(summary("Available", units.NoUnit, worstLowest(available)).
			shows("Whether all services of all selected nodes reach Postgres.").
			badOn(noOrYes(), "No. Without Postgres, a node stores nothing and signs nothing.")).
		WithPanel(number("Size", units.BytesIEC, highest(prefix+"size_bytes")).
			shows("The size of each node's database.").
			noLimit("Compare its growth with the free disk space.")).
		WithPanel(summary("Connections", units.PercentUnit, worstHighest(connections)).
			shows("The worst node's Postgres connections, as a share of the server's limit.").
			badFrom(0.9, "more than 90%. Services that restart may then be refused.")).
		WithPanel(summary("Oldest transaction", units.Seconds, worstHighest(oldest)).
			shows("The age of the worst node's oldest open transaction.").
			badFrom(300, "more than five minutes, except for a backup. It may hold locks, and prevents vacuum."))
}

func addPools(b *dashboard.DashboardBuilder) {
	const prefix = "smeshery_SERVICE_database_"
	used := highest(prefix + `connections{state="used"} / ignoring (state) ` + prefix + "connections_limit")
	meanWait := perSecond(prefix+"acquire_seconds_total") + " / " + perSecond(prefix+"acquires_total")
	b.WithRow(row("Pools")).
		WithPanel(graph("Connections used", units.PercentUnit, each(onPostgres(), used)...).
			shows("Connection pool usage of each service's busiest process.").
			badFrom(1, "100% for longer than a minute. Queries then wait, so duties are slow.")).
		WithPanel(graph("Connections", units.Short, each(onPostgres(), sum(prefix+"connections", "state"))...).
			shows("Pool connections, by service.").
			noLimit("Together they must stay below the server's limit.")).
		WithPanel(graph("Mean connection wait", units.Seconds, each(onPostgres(), meanWait)...).
			shows("How long a query waits for a connection.").
			noLimit("If it exceeds the duration of the queries, the pool is too small.")).
		WithPanel(graph("Connection waits", units.OpsPerSecond,
			each(onPostgres(), perSecond(prefix+"acquire_waits_total"))...).
			shows("The queries that found no idle connection.").
			noLimit("Some waits are normal, because a pool opens connections on demand.")).
		WithRow(row("Queries")).
		WithPanel(graph("Queries and batches", units.OpsPerSecond,
			each(onPostgres(), perSecond(prefix+"query_seconds_count"))...).
			shows("Queries, by service.").
			noLimit("They rise while the node catches up, and when ATXs arrive.")).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			each(onPostgres(), quantile(prefix+"query_seconds"))...).
			shows("Query duration, including reading the rows.").
			noLimit("If all services become slower together, the server or its disk is overloaded.")).
		WithPanel(graph("Errors", units.OpsPerSecond,
			each(onPostgres(), orZero(perSecond(prefix+"query_errors_total", "class")))...).
			shows("Failed queries, by SQLSTATE class.").
			badLines("connection|53|57|58|XX", "lost connections, and the classes 53 (out of resources), 57 (shut "+
				"down or canceled), 58 and XX (corruption)."))
}

func addOutboxes(b *dashboard.DashboardBuilder) {
	const prefix = "smeshery_SERVICE_outbox_"
	b.WithRow(row("Outboxes")).
		WithPanel(graph("Pending rows", units.Short, each(outboxes(), highest(prefix+"pending_rows"))...).
			shows("The messages that a service has stored, but not yet passed to gossip or to the feed of events.").
			noLimit("It should return to 0 within seconds.")).
		WithPanel(graph("Oldest row", units.Seconds, each(outboxes(), highest(prefix+"oldest_seconds"))...).
			shows("The age of the oldest message that has not been passed on.").
			badFrom(30, "more than 30 seconds. The node's ATXs and proposals then reach no peer.")).
		WithPanel(graph("Published", units.OpsPerSecond, each(outboxes(), perSecond(prefix+"published_total"))...).
			shows("The messages that gossip or the feed of events has taken.").
			noLimit("It must be above 0 while rows are pending.")).
		WithPanel(graph("Failed attempts", units.OpsPerSecond, each(outboxes(), perSecond(prefix+"failed_total"))...).
			shows("Failed attempts to pass messages on.").
			badFrom(aboveZero, "more than 0, except while gossip restarts or has no peers."))
}

func addDiskSpace(b *dashboard.DashboardBuilder) {
	const gibibyte = 1 << 30
	owners := []string{"activation", "consensus", "poet", "state"}
	expiring := count("smeshery_process_certificate_remaining_seconds < 28 * 86400", "certificate")
	hits := perSecond("smeshery_state_cache_hits_total")
	hitRate := hits + " / (" + hits + " + " + perSecond("smeshery_state_cache_misses_total") + ")"
	b.WithRow(row("Disk space")).
		WithPanel(stacked("Tables by service", units.BytesIEC,
			each(owners, highest("smeshery_SERVICE_database_schema_bytes"))...).
			shows("Table and index size, by service.").
			noLimit("Compare their growth with the free disk space.")).
		WithPanel(graph("Free disk space", units.BytesIEC,
			query(lowest("smeshery_process_disk_free_bytes", "directory"))).
			shows("Free space on the filesystem of each of the node's directories.").
			badBelow(gibibyte, "less than 1 GiB. Postgres and PoET rounds stop on a full disk.")).
		WithPanel(graph("Processes that cannot work", units.Short,
			named("{{component}}: {{cause}}", sum("smeshery_process_unable", "component", "cause"))).
			shows("Processes that cannot write to their disk, cannot reach NATS, or are hung.").
			badFrom(1, "more than 0.")).
		WithPanel(graph("Unwritable directories", units.Short,
			query(sum("smeshery_process_disk_read_only", "directory"))).
			shows("The processes whose directory is on a read-only filesystem, or belongs to another user.").
			badFrom(1, "more than 0.")).
		WithPanel(graph("Repeatedly failing operations", units.Seconds,
			named("{{component}}: {{operation}}",
				orZero(highest("smeshery_process_failing_seconds", "component", "operation")))).
			shows("How long each operation has been failing repeatedly. The status shows its last error.").
			badFrom(1, "more than 0.")).
		WithPanel(graph("Dropped log lines", units.Short,
			named("lines", increase("smeshery_process_log_lines_dropped_total"))).
			shows("Log lines dropped because the log reader or disk was too slow.").
			badFrom(aboveZero, "more than 0. The node keeps working, but these lines are lost.")).
		WithPanel(graph("Certificates that expire within four weeks", units.Short, query(orZero(expiring))).
			shows("The TLS certificates that expire soon, or have expired.").
			badFrom(1, "more than 0. Renew them.")).
		WithPanel(graph("Account cache hit rate", units.PercentUnit, named("hits", orZero(hitRate))).
			shows("The share of account reads that need no query.").
			noLimit("It is low after a start, and while there are few transactions."))
}
