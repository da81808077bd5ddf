package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

func networkBoard() *dashboard.DashboardBuilder {
	return board("network", "Network").
		WithRow(row("Now")).
		WithPanel(number("Epoch", units.NoUnit, query("max(smeshery_consensus_clock_epoch)"))).
		WithPanel(number("Current layer", units.NoUnit, query("max(smeshery_consensus_clock_layer)"))).
		WithPanel(number("Applied layer", units.NoUnit, query("max(smeshery_state_applied_layer)"))).
		WithPanel(number("Layers behind", units.NoUnit,
			query("max(smeshery_consensus_clock_layer) - max(smeshery_state_applied_layer)"),
		).Description("Of state, behind the clock. One is normal.")).
		WithPanel(number("Synced", units.NoUnit, query("max(smeshery_consensus_synced)"))).
		WithPanel(number("Peers", units.NoUnit,
			query("sum(smeshery_gossip_peers)"),
		).Description("A standalone network has none.")).
		WithRow(row("Problems")).
		WithPanel(graph("Problems", units.Short,
			query(orZero("max by (problem) ("+problems.NodeMetric+")")),
			query(orZero("max by (problem) ("+problems.ProcessMetric+")")),
		).Description("The runbook has an entry for each.")).
		WithRow(row("Layers")).
		WithPanel(graph("Layers", units.NoUnit,
			named("clock", "max(smeshery_consensus_clock_layer)"),
			named("processed", "max(smeshery_consensus_processed_layer)"),
			named("verified", "max(smeshery_consensus_verified_layer)"),
			named("applied", "max(smeshery_state_applied_layer)"),
		)).
		WithPanel(graph("Blocks and transactions", units.Short,
			named("mempool", "sum(smeshery_state_mempool_transactions)"),
			query(orZero(increase("smeshery_state_transactions_total", "outcome"))),
		).Description("Transactions of applied blocks, and in the mempool.")).
		WithPanel(graph("Applying a block, 95th percentile", units.Seconds,
			query(quantile("smeshery_state_layer_seconds", "phase")),
		)).
		WithRow(row("Gossip")).
		WithPanel(graph("Local messages by topic", units.OpsPerSecond,
			query(perSecond(`smeshery_gossip_local_messages_total{outcome="published"}`, "topic")),
		)).
		WithPanel(stacked("Local messages by outcome", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_local_messages_total", "outcome")),
		)).
		WithPanel(graph("Validated ATXs, malfeasance proofs and PoET proofs", units.OpsPerSecond,
			query(perSecond("smeshery_activation_objects_total", "object", "result")),
		)).
		WithPanel(graph("Blocks and transactions validated", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_state_validations_total", "kind", "result"))),
		)).
		WithPanel(graph("Requests of peers", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_requests_served_total", "protocol", "outcome")),
		)).
		WithPanel(graph("Objects fetched from peers", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_fetched_objects_total", "kind", "outcome")),
		).Description("Failed: no peer provided the object in time.")).
		WithRow(row("Peers")).
		WithPanel(graph("Connections", units.Short,
			query(orZero("sum by (direction) (smeshery_gossip_connections)")),
		).Description("A standalone network has none.")).
		WithPanel(graph("Traffic", units.BytesPerSecondSI,
			query(orZero(perSecond("smeshery_gossip_traffic_bytes_total", "protocol", "direction"))),
		)).
		WithPanel(graph("Streams", units.Short, query(orZero("sum by (protocol) (smeshery_gossip_streams)")))).
		WithPanel(graph("Messages of peers", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_gossip_peer_messages_total", "outcome"))),
		).Description("Duplicates are normal: several peers relay each message.")).
		WithPanel(graph("Validation of peers' messages, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_gossip_validation_seconds", "topic"))),
		)).
		WithPanel(graph("Peers that relay a topic", units.Short,
			query(orZero("min by (topic) (smeshery_gossip_mesh_peers)")),
		)).
		WithPanel(graph("Dials and pings", units.OpsPerSecond,
			named("dials {{outcome}}", orZero(perSecond("smeshery_gossip_dials_total", "outcome"))),
			named("pings {{outcome}}", orZero(perSecond("smeshery_gossip_pings_total", "outcome"))),
		)).
		WithPanel(graph("Clock", units.Seconds,
			named("offset", orZero("max(smeshery_gossip_clock_offset_seconds)")),
			named("consensus to gossip", orZero("max(abs(smeshery_consensus_clock_offset_seconds))")),
			named("activation to gossip", orZero("max(abs(smeshery_activation_clock_offset_seconds))")),
		).Description("By how much the peers' clocks are ahead of the local one.")).
		WithPanel(graph("Hostile or overloaded peers", units.Short,
			named("unsent", orZero(increase("smeshery_gossip_unsent_messages_total"))),
			named("below {{threshold}}", orZero("sum by (threshold) (smeshery_gossip_penalised_peers)")),
			named("dropped {{protocol}}", orZero(increase("smeshery_gossip_dropped_requests_total", "protocol"))),
		).Description(
			"Peers with low gossip scores, requests above the limits of their protocol, and messages for " +
				"peers that read too slowly.",
		))
}

func consensusBoard() *dashboard.DashboardBuilder {
	return board("consensus", "Consensus").
		WithRow(row("Leadership")).
		WithPanel(number("Leaders", units.NoUnit, query("sum(smeshery_consensus_leading)")).Description("Must be 1.")).
		WithPanel(number("Identities", units.NoUnit, query("sum(smeshery_consensus_identities)"))).
		WithPanel(number("Beacon", units.NoUnit,
			named("current", `max(smeshery_consensus_beacon_known{epoch="current"})`),
			named("next", `max(smeshery_consensus_beacon_known{epoch="next"})`),
		).Description("1 if the epoch's beacon is known.")).
		WithPanel(number("Skipped layers", units.NoUnit,
			query("sum(increase(smeshery_consensus_layers_missed_total[$__range]))"),
		).Description("In the selected time range.")).
		WithRow(row("Proposals")).
		WithPanel(graph("Proposals", units.Short,
			named("built", increase("smeshery_consensus_proposals_built_total")),
			named("late", increase("smeshery_consensus_proposals_late_total")),
			named("not signed", increase("smeshery_consensus_proposals_unsigned_total")),
		)).
		WithPanel(graph("Delay of proposals, 95th percentile", units.Seconds,
			named("delay", quantile("smeshery_consensus_proposals_delay_seconds")),
		).Description("Must stay below hare's preround delay.")).
		WithPanel(graph("Duties, 95th percentile", units.Seconds,
			query(quantile("smeshery_consensus_duty_seconds", "duty")),
		)).
		WithPanel(graph("Failed duties", units.Short,
			query(increase("smeshery_consensus_duties_failed_total", "duty")),
		)).
		WithRow(row("Hare")).
		WithPanel(graph("Layers by outcome", units.Short,
			query(increase("smeshery_consensus_hare_layers_total", "outcome")),
		)).
		WithPanel(graph("Blocks from hare outputs", units.Short,
			query(increase("smeshery_consensus_hare_outputs_total", "made")),
		)).
		WithPanel(graph("Messages of local identities", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_hare_published_total")),
			named("not signed", perSecond("smeshery_consensus_hare_unsigned_total")),
		)).
		WithPanel(graph("Delay of local messages after the round's start, 95th percentile", units.Seconds,
			named("delay", quantile("smeshery_consensus_hare_publish_delay_seconds")),
		)).
		WithPanel(graph("Validated messages of peers", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_consensus_hare_messages_total", "result"))),
		)).
		WithPanel(graph("Certify messages", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_certify_published_total")),
		)).
		WithRow(row("Beacon and tortoise")).
		WithPanel(graph("Beacon messages", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_beacon_messages_published_total")),
			named("not signed", perSecond("smeshery_consensus_beacon_requests_unsigned_total")),
		)).
		WithPanel(graph("Layers processed", units.Short,
			named("processed", increase("smeshery_consensus_layers_processed_total")),
		)).
		WithPanel(graph("Behind the clock", units.Short,
			named("processed", "max(smeshery_consensus_clock_layer) - max(smeshery_consensus_processed_layer)"),
			named("verified", "max(smeshery_consensus_clock_layer) - max(smeshery_consensus_verified_layer)"),
			named("in state", "max(smeshery_consensus_clock_layer) - max(smeshery_consensus_in_state_layer)"),
		)).
		WithPanel(graph("Ballots validated", units.OpsPerSecond,
			named("ballots", perSecond("smeshery_consensus_ballots_total")),
		)).
		WithPanel(graph("VRF verification", units.OpsPerSecond,
			named("proofs", perSecond("smeshery_consensus_vrf_verifications_total")),
			named("cores", perSecond("smeshery_consensus_vrf_verification_seconds_total")),
		))
}
