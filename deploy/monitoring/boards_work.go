package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func identitiesBoard() *dashboard.DashboardBuilder {
	return board("identities", "Identities").
		WithRow(row("Leases")).
		WithPanel(number("Identities held", units.NoUnit, query("sum(smeshery_activation_identities)", ""))).
		WithPanel(number("Leases missing", units.NoUnit,
			query("sum(smeshery_activation_lease_requested) - sum(smeshery_activation_lease_held)", ""),
		).Description("Required, but not held.")).
		WithPanel(number("ATXs published", units.NoUnit,
			query("sum(increase(smeshery_activation_atxs_published_total[$__range]))", ""),
		).Description("In the selected time range.")).
		WithPanel(number("Refusals of the guard", units.NoUnit,
			query(`sum(increase(smeshery_activation_signatures_total{outcome="refused"}[$__range]))`, ""),
		).Description("In the selected time range. More than 0 is a prevented equivocation.")).
		WithRow(row("Income")).
		WithPanel(graph("Income in SMH", units.Short,
			query("max by (epoch, part) (smeshery_api_gateway_income_smh)", "{{epoch}} {{part}}"),
		).Description("Of the epochs around now.")).
		WithPanel(stacked("Lost SMH by cause", units.Short,
			query("sum by (cause) (max by (epoch, cause) (smeshery_api_gateway_income_lost_smh)) or vector(0)",
				"{{cause}}"),
		).Description("In these epochs.")).
		WithPanel(graph("Ticks of PoETs", units.Short,
			query("max by (poet) (smeshery_api_gateway_poet_ticks)", "{{poet}}"),
		).Description("Of the last proof of each.")).
		WithRow(row("Progress")).
		WithPanel(stacked("Steps", units.Short,
			query("sum by (step) (smeshery_activation_identity_steps)", "{{step}}"),
		)).
		WithPanel(graph("ATXs published", units.Short,
			query("sum(increase(smeshery_activation_atxs_published_total"+rate+"))", "published"),
		)).
		WithPanel(graph("Failed attempts at ATXs", units.Short,
			query("sum by (reason) (increase(smeshery_activation_rounds_failed_total"+rate+"))", "{{reason}}"),
		)).
		WithPanel(graph("Time left", units.Seconds,
			query("min(smeshery_activation_publish_ends_seconds)", "to publish"),
			query("min(smeshery_activation_registration_closes_seconds)", "to register"),
		).Description(
			"To publish: the shortest of all identities with an ATX under way. To register: until the next " +
				"round begins.",
		)).
		WithPanel(graph("Requests to PoETs", units.Short,
			query("sum by (operation, outcome) (increase(smeshery_activation_poet_requests_total"+rate+"))",
				"{{operation}} {{outcome}}"),
		)).
		WithPanel(stacked("Verification", units.Short,
			query("sum by (kind) (rate(smeshery_activation_verify_seconds_total"+rate+"))", "{{kind}}"),
		).Description("Used cores, by kind.")).
		WithRow(row("Guard and leases")).
		WithPanel(stacked("Signatures", units.OpsPerSecond,
			query(`sum by (slot) (rate(smeshery_activation_signatures_total{outcome="signed"}`+rate+"))", "{{slot}}"),
		)).
		WithPanel(graph("Refused or failed signatures", units.Short,
			query(`sum by (slot, outcome) (increase(smeshery_activation_signatures_total{outcome!="signed"}`+rate+"))",
				"{{slot}} {{outcome}}"),
		)).
		WithPanel(graph("Latency of the guard, 95th percentile", units.Seconds,
			query(quantile("smeshery_activation_guard_seconds", ""), "guard"),
		)).
		WithPanel(graph("Audit events", units.OpsPerSecond,
			query("sum(rate(smeshery_activation_audit_total"+rate+"))", "events"),
		)).
		WithPanel(graph("Leases held", units.Short,
			each(append([]string{"activation"}, leased()...), "sum(smeshery_SERVICE_lease_held)", "SERVICE")...,
		)).
		WithPanel(graph("Lease changes", units.Short,
			each(append([]string{"activation"}, leased()...),
				"sum by (event) (increase(smeshery_SERVICE_lease_changes_total"+rate+"))", "SERVICE {{event}}")...,
		))
}

func postBoard() *dashboard.DashboardBuilder {
	return board("post", "PoST work").
		WithRow(row("Tasks")).
		WithPanel(stacked("Open tasks", units.Short,
			query("sum by (kind, state) (smeshery_activation_tasks_open)", "{{kind}} {{state}}"),
		)).
		WithPanel(graph("Oldest task", units.Seconds,
			query("max by (kind, state) (smeshery_activation_tasks_oldest_seconds)", "{{kind}} {{state}}"),
		)).
		WithPanel(graph("Events of tasks", units.Short,
			query(
				"sum by (kind, event) (increase(smeshery_activation_tasks_total"+rate+
					")) > 0 or sum by (event) (increase(smeshery_activation_tasks_total"+rate+"))",
				"{{kind}} {{event}}",
			),
		)).
		WithPanel(graph("Progress of open tasks", units.Short,
			query("sum by (kind) (smeshery_activation_tasks_done_units)", "{{kind}} done"),
			query("sum by (kind) (smeshery_activation_tasks_total_units)", "{{kind}} total"),
		).Description("Units of started tasks.")).
		WithRow(row("Workers")).
		WithPanel(graph("Running", units.Short,
			query("sum by (kind) (smeshery_post_worker_tasks_running)", "{{kind}}"),
		)).
		WithPanel(graph("Attempts", units.Short,
			query("sum by (kind, outcome) (increase(smeshery_post_worker_tasks_total"+rate+"))",
				"{{kind}} {{outcome}}"),
		)).
		WithPanel(graph("Duration of attempts, 95th percentile", units.Seconds,
			query(quantile("smeshery_post_worker_task_seconds", "kind"), "{{kind}}"),
		)).
		WithPanel(graph("Initialized labels", units.OpsPerSecond,
			query("sum(rate(smeshery_post_worker_labels_total"+rate+"))", "labels"),
			query("sum(rate(smeshery_post_worker_repaired_labels_total"+rate+"))", "repaired"),
		)).
		WithPanel(graph("GPU workers", units.Short,
			query(orZero("max(smeshery_post_worker_gpu_workers)"), "connected"),
			query(orZero("max by (worker, reason) (smeshery_post_worker_gpu_worker_dropped)"), "{{worker}} {{reason}}"),
		)).
		WithPanel(graph("Data read for proofs", units.BytesPerSecondSI,
			query("sum(rate(smeshery_post_worker_scanned_bytes_total"+rate+"))", "read"),
		)).
		WithPanel(graph("Identities without PoST data", units.Short,
			query("max(smeshery_activation_post_data_unavailable)", "identities"),
		).Description("It is missing or damaged; see PostDataUnavailable.")).
		WithPanel(graph("PoST data on disks", units.Short,
			query(orZero("sum by (state) (smeshery_post_worker_spaces)"), "{{state}}"),
		).Description("Number of identities.")).
		WithRow(row("Post-services")).
		WithPanel(graph("Connected", units.Short,
			query(orZero("sum(smeshery_activation_post_services)"), "connected"),
			query(orZero("sum(smeshery_activation_unknown_post_services)"), "without a key"),
		)).
		WithPanel(graph("Proofs", units.Short,
			query(orZero("sum by (outcome) (increase(smeshery_activation_post_service_proofs_total"+rate+"))"),
				"{{outcome}}"),
		)).
		WithPanel(graph("Fallbacks to other post-services or workers", units.Short,
			query(orZero("sum by (to) (increase(smeshery_activation_post_service_fallbacks_total"+rate+"))"),
				"{{to}}"),
		))
}

func poetBoard() *dashboard.DashboardBuilder {
	const poet = "{{network_service}}" // the chart labels each PoET of a network
	return board("poet", "PoET").
		WithRow(row("Rounds")).
		WithPanel(number("Open round", units.NoUnit,
			query("max by (network_service) (smeshery_poet_open_round)", poet),
		)).
		WithPanel(number("Current round", units.NoUnit,
			query("max by (network_service) (smeshery_poet_work_round)", poet),
		)).
		WithPanel(number("Members of the open round", units.NoUnit,
			query("max by (network_service) (smeshery_poet_members)", poet),
		)).
		WithPanel(number("Registration closes in", units.Seconds,
			query("min by (network_service) (smeshery_poet_registration_closes_seconds)", poet),
		)).
		WithPanel(number("Rounds proved", units.NoUnit,
			query("sum(increase(smeshery_poet_rounds_proved_total[$__range]))", ""),
		).Description("In the selected time range.")).
		WithRow(row("Work")).
		WithPanel(graph("Leaves", units.Short, query("max by (network_service) (smeshery_poet_leaves)", poet))).
		WithPanel(graph("Leaves per second", units.OpsPerSecond,
			query("max by (network_service) (clamp_min(deriv(smeshery_poet_leaves"+rate+"), 0))", poet),
		)).
		WithPanel(graph("Members", units.Short, query("max by (network_service) (smeshery_poet_members)", poet))).
		WithRow(row("Requests")).
		WithPanel(graph("Requests", units.OpsPerSecond,
			query("sum by (operation, status) (rate(smeshery_poet_request_seconds_count"+rate+"))",
				"{{operation}} {{status}}"),
		)).
		WithPanel(graph("Duration, 95th percentile", units.Seconds,
			query(quantile("smeshery_poet_request_seconds", "operation"), "{{operation}}"),
		)).
		WithPanel(graph("Requests of local identities", units.Short,
			query("sum by (operation, outcome) (increase(smeshery_activation_poet_requests_total"+rate+"))",
				"{{operation}} {{outcome}}"),
		)).
		WithRow(row("Bootstrap server and certifier, if you run them")).
		WithPanel(graph("Overdue documents", units.Seconds,
			query(orZero("max by (document) (smeshery_bootstrap_overdue_seconds)"), "{{document}}"),
		)).
		WithPanel(graph("Requests for documents", units.OpsPerSecond,
			query(orZero("sum by (document, status) (rate(smeshery_bootstrap_requests_total"+rate+"))"),
				"{{document}} {{status}}"),
		)).
		WithPanel(graph("Requests for certificates", units.OpsPerSecond,
			query(orZero("sum by (status) (rate(certifier_requests_total"+rate+"))"), "{{status}}"),
		))
}
