package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func identitiesBoard() *dashboard.DashboardBuilder {
	b := identitiesDetails.board()
	addLeasesAndIncome(b)
	addProgress(b)
	addGuard(b)
	return b
}

func addLeasesAndIncome(b *dashboard.DashboardBuilder) {
	missing := sum("clamp_min(smeshery_activation_lease_requested - smeshery_activation_lease_held, 0)")
	refusals := inTimeRange(`smeshery_activation_signatures_total{outcome="refused"}`)
	lost := sum(highest("smeshery_api_gateway_income_lost_smh", "epoch", "cause"), "cause")
	b.WithRow(row("Leases")).
		WithPanel(number("Identities held", units.NoUnit, sum("smeshery_activation_identities")).
			shows("The identities for which each node holds a lease, and so may sign.").
			noLimit("It should equal the number of keys on the node.")).
		WithPanel(summary("Leases missing", units.NoUnit, worstHighest(orZero(missing))).
			shows("The leases that the worst node requests, but does not hold.").
			badFrom(1, "more than 0 for longer than a restart. These identities sign nothing.")).
		WithPanel(number("ATXs published", units.NoUnit, inTimeRange("smeshery_activation_atxs_published_total")).
			shows("ATXs published by each node in the selected time range.").
			noLimit("Each identity should publish one per epoch.")).
		WithPanel(summary("Signing guard refusals", units.NoUnit, worstHighest(orZero(refusals))).
			shows("Signatures refused by the worst node's signing guard in the selected time range.").
			badFrom(1, "more than 0. Each refusal prevented double signing.")).
		WithRow(row("Income")).
		WithPanel(graph("Income in SMH", units.Short,
			query(highest("smeshery_api_gateway_income_smh", "epoch", "part"))).
			shows("Expected, paid and lost income for recent and upcoming epochs.").
			badLines("lost", "lost income. The next panel has its causes.")).
		WithPanel(stacked("Lost SMH by cause", units.Short, query(orZero(lost))).
			shows("Income lost in recent and upcoming epochs.").
			badFrom(aboveZero, "more than 0.")).
		WithPanel(graph("Ticks of PoETs", units.Short, query(highest("smeshery_api_gateway_poet_ticks", "poet"))).
			shows("The ticks in the last proof of each PoET.").
			noLimit("A PoET with fewer ticks than the others gives its identities less weight."))
}

func poetRequests(title string) *panel {
	requests := increase("smeshery_activation_poet_requests_total", "operation", "outcome")
	return graph(title, units.Short, query(requests)).
		shows("Attempts by the node's identities to register with PoETs and fetch their proofs.").
		badLines("failed", "requests that keep failing. An identity for which all PoETs fail loses an epoch.")
}

func addProgress(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Progress")).
		WithPanel(stacked("Steps", units.Short, query(sum("smeshery_activation_identity_steps", "step"))).
			shows("The identities at each step towards their next ATX.").
			noLimit("Identities that stay behind when the others move on are stuck.")).
		WithPanel(graph("ATXs published", units.Short,
			named("published", increase("smeshery_activation_atxs_published_total"))).
			shows("ATXs published by the node's identities.").
			noLimit("They should appear in each cycle gap.")).
		WithPanel(graph("Failed ATX attempts", units.Short,
			query(increase("smeshery_activation_rounds_failed_total", "reason"))).
			shows("Failed attempts to publish an ATX, by reason.").
			badFrom(aboveZero, "more than 0. The node's status has the error.")).
		WithPanel(graph("Time left", units.Seconds,
			named("to publish", lowest("smeshery_activation_publish_ends_seconds")),
			named("to register", lowest("smeshery_activation_registration_closes_seconds"))).
			shows("To publish: the shortest time left for any identity with a pending ATX. To register: " +
				"the time until the next round starts.").
			noLimit(`The "to publish" line should jump up or end long before it reaches 0.`)).
		WithPanel(poetRequests("Requests to PoETs")).
		WithPanel(stacked("Verification", units.Short,
			query(perSecond("smeshery_activation_verify_seconds_total", "kind"))).
			shows("CPU cores used to verify objects, by kind.").
			noLimit("Compare them with the machine's core count."))
}

func addGuard(b *dashboard.DashboardBuilder) {
	holders := append([]string{"activation"}, leased()...)
	b.WithRow(row("Guard and leases")).
		WithPanel(stacked("Signatures", units.OpsPerSecond,
			query(perSecond(`smeshery_activation_signatures_total{outcome="signed"}`, "slot"))).
			shows("Signatures by the node's identities, by kind.").
			noLimit("A node whose identities are eligible should sign.")).
		WithPanel(graph("Refused or failed signatures", units.Short,
			query(increase(`smeshery_activation_signatures_total{outcome!="signed"}`, "slot", "outcome"))).
			shows("Signing requests that were not signed, by outcome.").
			badFrom(aboveZero, "more than 0, except while leases move to another process.")).
		WithPanel(graph("Signing latency, 95th percentile", units.Seconds,
			named("guard", quantile("smeshery_activation_guard_seconds"))).
			shows("The time from a signing request until its records are stored.").
			noLimit("It delays each proposal and vote, and rises if Postgres or the disk with the keys is slow.")).
		WithPanel(graph("Audit events", units.OpsPerSecond,
			named("events", perSecond("smeshery_activation_audit_total"))).
			shows("Entries written to the audit log.").
			noLimit("The console lists operator actions.")).
		WithPanel(graph("Leases held", units.Short, each(holders, sum("smeshery_SERVICE_lease_held"))...).
			shows("The leases of each service. Activation has one for each identity.").
			badBelow(1, "0, because the service then does no work. A node without identities needs none for them.")).
		WithPanel(graph("Lease changes", units.Short,
			each(holders, increase("smeshery_SERVICE_lease_changes_total", "event"))...).
			shows("The leases that were acquired, resigned and lost.").
			badLines("lost", "lost leases. Their renewal was late, and the duties were interrupted."))
}

func postBoard() *dashboard.DashboardBuilder {
	b := postDetails.board()
	addTasks(b)
	addWorkers(b)
	addPostServices(b)
	return b
}

// addTasks takes the highest gauges and not their sums, because each replica of activation counts all tasks.
func addTasks(b *dashboard.DashboardBuilder) {
	const events = "smeshery_activation_tasks_total"
	b.WithRow(row("Tasks")).
		WithPanel(stacked("Open tasks", units.Short, query(highest("smeshery_activation_tasks_open", "kind", "state"))).
			shows("Queued and running tasks.").
			noLimit("If tasks are queued while none of their kind is running, no worker can take them.")).
		WithPanel(graph("Oldest task", units.Seconds,
			query(highest("smeshery_activation_tasks_oldest_seconds", "kind", "state"))).
			shows("The age of the oldest task of each kind.").
			noLimit("An initialization may wait for months, but a proof must finish within the cycle gap.")).
		WithPanel(graph("Task events", units.Short, query(orZero(increase(events, "kind", "event")+" > 0"))).
			shows("Task events, by type.").
			badLines("failed|invalid|lost|late", "tasks that failed, were late, lost their worker, or had an "+
				"invalid result.")).
		WithPanel(graph("Task progress", units.Short,
			named("{{kind}} done", highest("smeshery_activation_tasks_done_units", "kind")),
			named("{{kind}} total", highest("smeshery_activation_tasks_total_units", "kind"))).
			shows("The progress of the tasks that have started, in labels or in bytes.").
			noLimit(`A "done" line that stays flat below its total indicates a stalled task.`)).
		WithPanel(graph("Calls from workers", units.Short,
			query(increase("smeshery_activation_queue_calls_total", "method", "code"))).
			shows("Calls to the task queue, by method and response code.").
			noLimit("Codes other than ok and conflict should be rare."))
}

func addWorkers(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Workers")).
		WithPanel(graph("Margin of the slowest disk in the cycle gap", units.Seconds, query(lowest(diskMargin))).
			shows("A conservative estimate of the time that the proofs will leave in the next cycle gap. "+
				"The overview shows each disk.").
			badBelow(0, "less than 0. Some identities on that disk may lose an epoch.")).
		WithPanel(graph("Running", units.Short, query(sum("smeshery_post_worker_tasks_running", "kind"))).
			shows("Tasks that workers are running.").
			noLimit("It should be above 0 while tasks are open.")).
		WithPanel(graph("Attempts", units.Short,
			query(increase("smeshery_post_worker_tasks_total", "kind", "outcome"))).
			shows("Finished task attempts, by outcome.").
			badLines("failed|retry", "attempts that fail or are retried repeatedly.")).
		WithPanel(graph("Attempt duration, 95th percentile", units.Seconds,
			query(quantile("smeshery_post_worker_task_seconds", "kind"))).
			shows("The duration of task attempts.").
			noLimit("All proofs on a disk must fit in the cycle gap together.")).
		WithPanel(graph("Initialized labels", units.OpsPerSecond,
			named("labels", perSecond("smeshery_post_worker_labels_total")),
			named("repaired", perSecond("smeshery_post_worker_repaired_labels_total"))).
			shows("Labels written, and corrupt labels rewritten.").
			badLines("repaired", "repaired labels, because a GPU or a disk has corrupted them.")).
		WithPanel(graph("GPU workers", units.Short,
			named("connected", orZero(highest("smeshery_post_worker_gpu_workers"))),
			named("dropped {{worker}} {{reason}}",
				orZero(highest("smeshery_post_worker_gpu_worker_dropped", "worker", "reason")))).
			shows("Connected GPU workers, and a line at 1 for each worker that is out of use.").
			badLines("dropped", "each dropped worker.")).
		WithPanel(graph("Data read for proofs", units.BytesPerSecondSI,
			named("read", perSecond("smeshery_post_worker_scanned_bytes_total"))).
			shows("How fast PoST data is read for proofs.").
			noLimit("During a cycle gap it should be near the speed of the disks.")).
		WithPanel(graph("Identities without PoST data", units.Short,
			named("identities", highest("smeshery_activation_post_data_unavailable"))).
			shows("The identities whose PoST data is missing or damaged.").
			badFrom(1, "more than 0. These identities cannot make their next proof.")).
		WithPanel(graph("PoST data on disks", units.Short, query(orZero(sum("smeshery_post_worker_spaces", "state")))).
			shows("The identities whose PoST data is complete or partial.").
			noLimit("The number with complete data should only drop when you delete data."))
}

func addPostServices(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Post-services")).
		WithPanel(graph("Connected", units.Short,
			named("connected", orZero(sum("smeshery_activation_post_services"))),
			named("without a key", orZero(sum("smeshery_activation_unknown_post_services")))).
			shows("The post-services that are connected to the node.").
			badLines("without a key", "post-services for identities whose keys the node does not have.")).
		WithPanel(graph("Proofs", units.Short,
			query(orZero(increase("smeshery_activation_post_service_proofs_total", "outcome")))).
			shows("The proofs that were requested from post-services, by outcome.").
			badLines("wrong|gone|dropped", "proofs that were wrong or too late, and post-services that disconnected.")).
		WithPanel(graph("Fallbacks to other post-services or workers", units.Short,
			query(orZero(increase("smeshery_activation_post_service_fallbacks_total", "to")))).
			shows("The post-services that did not prove, by what the node used instead.").
			badFrom(aboveZero, "more than 0."))
}
