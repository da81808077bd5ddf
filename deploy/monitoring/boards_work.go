package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func identitiesBoard() *dashboard.DashboardBuilder {
	return board("identities", "Identities").
		WithRow(row("Leases")).
		WithPanel(number("Identities held", units.NoUnit, query("sum(smeshery_activation_identities)"))).
		WithPanel(number("Leases missing", units.NoUnit,
			query("sum(smeshery_activation_lease_requested) - sum(smeshery_activation_lease_held)"),
		).Description("Required, but not held.")).
		WithPanel(number("ATXs published", units.NoUnit,
			query("sum(increase(smeshery_activation_atxs_published_total[$__range]))"),
		).Description("In the selected time range.")).
		WithPanel(number("Refusals of the guard", units.NoUnit,
			query(`sum(increase(smeshery_activation_signatures_total{outcome="refused"}[$__range]))`),
		).Description("In the selected time range. More than 0 is a prevented equivocation.")).
		WithRow(row("Income")).
		WithPanel(graph("Income in SMH", units.Short,
			query("max by (epoch, part) (smeshery_api_gateway_income_smh)"),
		).Description("Of the epochs around now.")).
		WithPanel(stacked("Lost SMH by cause", units.Short,
			query("sum by (cause) (max by (epoch, cause) (smeshery_api_gateway_income_lost_smh)) or vector(0)"),
		).Description("In these epochs.")).
		WithPanel(graph("Ticks of PoETs", units.Short,
			query("max by (poet) (smeshery_api_gateway_poet_ticks)"),
		).Description("Of the last proof of each.")).
		WithRow(row("Progress")).
		WithPanel(stacked("Steps", units.Short, query("sum by (step) (smeshery_activation_identity_steps)"))).
		WithPanel(graph("ATXs published", units.Short,
			named("published", increase("smeshery_activation_atxs_published_total")),
		)).
		WithPanel(graph("Failed attempts at ATXs", units.Short,
			query(increase("smeshery_activation_rounds_failed_total", "reason")),
		)).
		WithPanel(graph("Time left", units.Seconds,
			named("to publish", "min(smeshery_activation_publish_ends_seconds)"),
			named("to register", "min(smeshery_activation_registration_closes_seconds)"),
		).Description(
			"To publish: the shortest of all identities with an ATX under way. To register: until the next " +
				"round begins.",
		)).
		WithPanel(graph("Requests to PoETs", units.Short,
			query(increase("smeshery_activation_poet_requests_total", "operation", "outcome")),
		)).
		WithPanel(stacked("Verification", units.Short,
			query(perSecond("smeshery_activation_verify_seconds_total", "kind")),
		).Description("Used cores, by kind.")).
		WithRow(row("Guard and leases")).
		WithPanel(stacked("Signatures", units.OpsPerSecond,
			query(perSecond(`smeshery_activation_signatures_total{outcome="signed"}`, "slot")),
		)).
		WithPanel(graph("Refused or failed signatures", units.Short,
			query(increase(`smeshery_activation_signatures_total{outcome!="signed"}`, "slot", "outcome")),
		)).
		WithPanel(graph("Latency of the guard, 95th percentile", units.Seconds,
			named("guard", quantile("smeshery_activation_guard_seconds")),
		)).
		WithPanel(graph("Audit events", units.OpsPerSecond,
			named("events", perSecond("smeshery_activation_audit_total")),
		)).
		WithPanel(graph("Leases held", units.Short,
			each(append([]string{"activation"}, leased()...), "sum(smeshery_SERVICE_lease_held)")...,
		)).
		WithPanel(graph("Lease changes", units.Short,
			each(append([]string{"activation"}, leased()...),
				increase("smeshery_SERVICE_lease_changes_total", "event"))...,
		))
}

func postBoard() *dashboard.DashboardBuilder {
	return board("post", "PoST work").
		WithRow(row("Tasks")).
		WithPanel(stacked("Open tasks", units.Short, query("sum by (kind, state) (smeshery_activation_tasks_open)"))).
		WithPanel(graph("Oldest task", units.Seconds,
			query("max by (kind, state) (smeshery_activation_tasks_oldest_seconds)"),
		)).
		WithPanel(graph("Events of tasks", units.Short,
			query("sum by (kind, event) (increase(smeshery_activation_tasks_total"+rate+
				")) > 0 or sum by (event) (increase(smeshery_activation_tasks_total"+rate+"))"),
		)).
		WithPanel(graph("Progress of open tasks", units.Short,
			named("{{kind}} done", "sum by (kind) (smeshery_activation_tasks_done_units)"),
			named("{{kind}} total", "sum by (kind) (smeshery_activation_tasks_total_units)"),
		).Description("Units of started tasks.")).
		WithRow(row("Workers")).
		WithPanel(graph("Running", units.Short, query("sum by (kind) (smeshery_post_worker_tasks_running)"))).
		WithPanel(graph("Attempts", units.Short,
			query(increase("smeshery_post_worker_tasks_total", "kind", "outcome")),
		)).
		WithPanel(graph("Duration of attempts, 95th percentile", units.Seconds,
			query(quantile("smeshery_post_worker_task_seconds", "kind")),
		)).
		WithPanel(graph("Initialized labels", units.OpsPerSecond,
			named("labels", perSecond("smeshery_post_worker_labels_total")),
			named("repaired", perSecond("smeshery_post_worker_repaired_labels_total")),
		)).
		WithPanel(graph("GPU workers", units.Short,
			named("connected", orZero("max(smeshery_post_worker_gpu_workers)")),
			query(orZero("max by (worker, reason) (smeshery_post_worker_gpu_worker_dropped)")),
		)).
		WithPanel(graph("Data read for proofs", units.BytesPerSecondSI,
			named("read", perSecond("smeshery_post_worker_scanned_bytes_total")),
		)).
		WithPanel(graph("Identities without PoST data", units.Short,
			named("identities", "max(smeshery_activation_post_data_unavailable)"),
		).Description("It is missing or damaged; see PostDataUnavailable.")).
		WithPanel(graph("PoST data on disks", units.Short,
			query(orZero("sum by (state) (smeshery_post_worker_spaces)")),
		).Description("Number of identities.")).
		WithRow(row("Post-services")).
		WithPanel(graph("Connected", units.Short,
			named("connected", orZero("sum(smeshery_activation_post_services)")),
			named("without a key", orZero("sum(smeshery_activation_unknown_post_services)")),
		)).
		WithPanel(graph("Proofs", units.Short,
			query(orZero(increase("smeshery_activation_post_service_proofs_total", "outcome"))),
		)).
		WithPanel(graph("Fallbacks to other post-services or workers", units.Short,
			query(orZero(increase("smeshery_activation_post_service_fallbacks_total", "to"))),
		))
}

// poetBoard groups by the label that the chart gives each PoET of a network.
func poetBoard() *dashboard.DashboardBuilder {
	return board("poet", "PoET").
		WithRow(row("Rounds")).
		WithPanel(number("Open round", units.NoUnit, query("max by (network_service) (smeshery_poet_open_round)"))).
		WithPanel(number("Current round", units.NoUnit, query("max by (network_service) (smeshery_poet_work_round)"))).
		WithPanel(number("Members of the open round", units.NoUnit,
			query("max by (network_service) (smeshery_poet_members)"),
		)).
		WithPanel(number("Registration closes in", units.Seconds,
			query("min by (network_service) (smeshery_poet_registration_closes_seconds)"),
		)).
		WithPanel(number("Rounds proved", units.NoUnit,
			query("sum(increase(smeshery_poet_rounds_proved_total[$__range]))"),
		).Description("In the selected time range.")).
		WithRow(row("Work")).
		WithPanel(graph("Leaves", units.Short, query("max by (network_service) (smeshery_poet_leaves)"))).
		WithPanel(graph("Leaves per second", units.OpsPerSecond,
			query("max by (network_service) (clamp_min(deriv(smeshery_poet_leaves"+rate+"), 0))"),
		)).
		WithPanel(graph("Members", units.Short, query("max by (network_service) (smeshery_poet_members)"))).
		WithRow(row("Requests")).
		WithPanel(graph("Requests", units.OpsPerSecond,
			query(perSecond("smeshery_poet_request_seconds_count", "operation", "status")),
		)).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			query(quantile("smeshery_poet_request_seconds", "operation")),
		)).
		WithPanel(graph("Requests of local identities", units.Short,
			query(increase("smeshery_activation_poet_requests_total", "operation", "outcome")),
		)).
		WithRow(row("Bootstrap server and certifier, if you run them")).
		WithPanel(graph("Overdue documents", units.Seconds,
			query(orZero("max by (document) (smeshery_bootstrap_overdue_seconds)")),
		)).
		WithPanel(graph("Requests for documents", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_bootstrap_requests_total", "document", "status"))),
		)).
		WithPanel(graph("Requests for certificates", units.OpsPerSecond,
			query(orZero(perSecond("certifier_requests_total", "status"))),
		))
}
