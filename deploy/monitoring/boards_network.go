package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const rate = "[$__rate_interval]"

// quantile returns the 95th percentile of a histogram by labels.
func quantile(metric, by string) string {
	if by != "" {
		by = ", " + by
	}
	return "histogram_quantile(0.95, sum by (le" + by + ") (rate(" + metric + "_bucket" + rate + ")))"
}

func networkBoard() *dashboard.DashboardBuilder {
	return board("network", "Network").
		WithRow(row("Now")).
		WithPanel(number("Epoch", units.NoUnit, query("max(smeshery_consensus_clock_epoch)", ""))).
		WithPanel(number("Current layer", units.NoUnit, query("max(smeshery_consensus_clock_layer)", ""))).
		WithPanel(number("Applied layer", units.NoUnit, query("max(smeshery_state_applied_layer)", ""))).
		WithPanel(number("Layers behind", units.NoUnit,
			query("max(smeshery_consensus_clock_layer) - max(smeshery_state_applied_layer)", ""),
		).Description("Of state, behind the clock. One is normal.")).
		WithPanel(number("Synced", units.NoUnit, query("max(smeshery_consensus_synced)", ""))).
		WithPanel(number("Peers", units.NoUnit,
			query("sum(smeshery_gossip_peers)", ""),
		).Description("A standalone network has none.")).
		WithRow(row("Problems")).
		WithPanel(graph("Problems", units.Short,
			query(orZero("max by (problem) ("+problems.NodeMetric+")"), "{{problem}}"),
			query(orZero("max by (problem) ("+problems.ProcessMetric+")"), "{{problem}}"),
		).Description("The runbook has an entry for each.")).
		WithRow(row("Layers")).
		WithPanel(graph("Layers", units.NoUnit,
			query("max(smeshery_consensus_clock_layer)", "clock"),
			query("max(smeshery_consensus_processed_layer)", "processed"),
			query("max(smeshery_consensus_verified_layer)", "verified"),
			query("max(smeshery_state_applied_layer)", "applied"),
		)).
		WithPanel(graph("Blocks and transactions", units.Short,
			query("sum(smeshery_state_mempool_transactions)", "mempool"),
			query(orZero("sum by (outcome) (increase(smeshery_state_transactions_total"+rate+"))"), "{{outcome}}"),
		).Description("Transactions of applied blocks, and in the mempool.")).
		WithPanel(graph("Applying a block, 95th percentile", units.Seconds,
			query(quantile("smeshery_state_layer_seconds", "phase"), "{{phase}}"),
		)).
		WithRow(row("Gossip")).
		WithPanel(graph("Local messages by topic", units.OpsPerSecond,
			query(`sum by (topic) (rate(smeshery_gossip_local_messages_total{outcome="published"}`+rate+"))",
				"{{topic}}"),
		)).
		WithPanel(stacked("Local messages by outcome", units.OpsPerSecond,
			query("sum by (outcome) (rate(smeshery_gossip_local_messages_total"+rate+"))", "{{outcome}}"),
		)).
		WithPanel(graph("Validated ATXs, malfeasance proofs and PoET proofs", units.OpsPerSecond,
			query("sum by (object, result) (rate(smeshery_activation_objects_total"+rate+"))", "{{object}} {{result}}"),
		)).
		WithPanel(graph("Blocks and transactions validated", units.OpsPerSecond,
			query(orZero("sum by (kind, result) (rate(smeshery_state_validations_total"+rate+"))"),
				"{{kind}} {{result}}"),
		)).
		WithPanel(graph("Requests of peers", units.OpsPerSecond,
			query("sum by (protocol, outcome) (rate(smeshery_gossip_requests_served_total"+rate+"))",
				"{{protocol}} {{outcome}}"),
		)).
		WithPanel(graph("Objects fetched from peers", units.OpsPerSecond,
			query("sum by (kind, outcome) (rate(smeshery_gossip_fetched_objects_total"+rate+"))",
				"{{kind}} {{outcome}}"),
		).Description("Failed: no peer provided the object in time.")).
		WithRow(row("Peers")).
		WithPanel(graph("Connections", units.Short,
			query(orZero("sum by (direction) (smeshery_gossip_connections)"), "{{direction}}"),
		).Description("A standalone network has none.")).
		WithPanel(graph("Traffic", units.BytesPerSecondSI,
			query(orZero("sum by (protocol, direction) (rate(smeshery_gossip_traffic_bytes_total"+rate+"))"),
				"{{protocol}} {{direction}}"),
		)).
		WithPanel(graph("Streams", units.Short,
			query(orZero("sum by (protocol) (smeshery_gossip_streams)"), "{{protocol}}"),
		)).
		WithPanel(graph("Messages of peers", units.OpsPerSecond,
			query(orZero("sum by (outcome) (rate(smeshery_gossip_peer_messages_total"+rate+"))"), "{{outcome}}"),
		).Description("Duplicates are normal: several peers relay each message.")).
		WithPanel(graph("Validation of peers' messages, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_gossip_validation_seconds", "topic")), "{{topic}}"),
		)).
		WithPanel(graph("Peers that relay a topic", units.Short,
			query(orZero("min by (topic) (smeshery_gossip_mesh_peers)"), "{{topic}}"),
		)).
		WithPanel(graph("Dials and pings", units.OpsPerSecond,
			query(orZero("sum by (outcome) (rate(smeshery_gossip_dials_total"+rate+"))"), "dials {{outcome}}"),
			query(orZero("sum by (outcome) (rate(smeshery_gossip_pings_total"+rate+"))"), "pings {{outcome}}"),
		)).
		WithPanel(graph("Clock", units.Seconds,
			query(orZero("max(smeshery_gossip_clock_offset_seconds)"), "offset"),
			query(orZero("max(abs(smeshery_consensus_clock_offset_seconds))"), "consensus to gossip"),
			query(orZero("max(abs(smeshery_activation_clock_offset_seconds))"), "activation to gossip"),
		).Description("By how much the peers' clocks are ahead of the local one.")).
		WithPanel(graph("Hostile or overloaded peers", units.Short,
			query(orZero("sum(increase(smeshery_gossip_unsent_messages_total"+rate+"))"), "unsent"),
			query(orZero("sum by (threshold) (smeshery_gossip_penalised_peers)"), "below {{threshold}}"),
			query(orZero("sum by (protocol) (increase(smeshery_gossip_dropped_requests_total"+rate+"))"),
				"dropped {{protocol}}"),
		).Description(
			"Peers with low gossip scores, requests above the limits of their protocol, and messages for " +
				"peers that read too slowly.",
		))
}

func consensusBoard() *dashboard.DashboardBuilder {
	return board("consensus", "Consensus").
		WithRow(row("Leadership")).
		WithPanel(number("Leaders", units.NoUnit,
			query("sum(smeshery_consensus_leading)", ""),
		).Description("Must be 1.")).
		WithPanel(number("Identities", units.NoUnit, query("sum(smeshery_consensus_identities)", ""))).
		WithPanel(number("Beacon", units.NoUnit,
			query(`max(smeshery_consensus_beacon_known{epoch="current"})`, "current"),
			query(`max(smeshery_consensus_beacon_known{epoch="next"})`, "next"),
		).Description("1 if the epoch's beacon is known.")).
		WithPanel(number("Skipped layers", units.NoUnit,
			query("sum(increase(smeshery_consensus_layers_missed_total[$__range]))", ""),
		).Description("In the selected time range.")).
		WithRow(row("Proposals")).
		WithPanel(graph("Proposals", units.Short,
			query("sum(increase(smeshery_consensus_proposals_built_total"+rate+"))", "built"),
			query("sum(increase(smeshery_consensus_proposals_late_total"+rate+"))", "late"),
			query("sum(increase(smeshery_consensus_proposals_unsigned_total"+rate+"))", "not signed"),
		)).
		WithPanel(graph("Delay of proposals, 95th percentile", units.Seconds,
			query(quantile("smeshery_consensus_proposals_delay_seconds", ""), "delay"),
		).Description("Must stay below hare's preround delay.")).
		WithPanel(graph("Duties, 95th percentile", units.Seconds,
			query(quantile("smeshery_consensus_duty_seconds", "duty"), "{{duty}}"),
		)).
		WithPanel(graph("Failed duties", units.Short,
			query("sum by (duty) (increase(smeshery_consensus_duties_failed_total"+rate+"))", "{{duty}}"),
		)).
		WithRow(row("Hare")).
		WithPanel(graph("Layers by outcome", units.Short,
			query("sum by (outcome) (increase(smeshery_consensus_hare_layers_total"+rate+"))", "{{outcome}}"),
		)).
		WithPanel(graph("Blocks from hare outputs", units.Short,
			query("sum by (made) (increase(smeshery_consensus_hare_outputs_total"+rate+"))", "{{made}}"),
		)).
		WithPanel(graph("Messages of local identities", units.OpsPerSecond,
			query("sum(rate(smeshery_consensus_hare_published_total"+rate+"))", "published"),
			query("sum(rate(smeshery_consensus_hare_unsigned_total"+rate+"))", "not signed"),
		)).
		WithPanel(graph("Delay of local messages after the round's start, 95th percentile", units.Seconds,
			query(quantile("smeshery_consensus_hare_publish_delay_seconds", ""), "delay"),
		)).
		WithPanel(graph("Validated messages of peers", units.OpsPerSecond,
			query(orZero("sum by (result) (rate(smeshery_consensus_hare_messages_total"+rate+"))"), "{{result}}"),
		)).
		WithPanel(graph("Certify messages", units.OpsPerSecond,
			query("sum(rate(smeshery_consensus_certify_published_total"+rate+"))", "published"),
		)).
		WithRow(row("Beacon and tortoise")).
		WithPanel(graph("Beacon messages", units.OpsPerSecond,
			query("sum(rate(smeshery_consensus_beacon_messages_published_total"+rate+"))", "published"),
			query("sum(rate(smeshery_consensus_beacon_requests_unsigned_total"+rate+"))", "not signed"),
		)).
		WithPanel(graph("Layers processed", units.Short,
			query("sum(increase(smeshery_consensus_layers_processed_total"+rate+"))", "processed"),
		)).
		WithPanel(graph("Behind the clock", units.Short,
			query("max(smeshery_consensus_clock_layer) - max(smeshery_consensus_processed_layer)", "processed"),
			query("max(smeshery_consensus_clock_layer) - max(smeshery_consensus_verified_layer)", "verified"),
			query("max(smeshery_consensus_clock_layer) - max(smeshery_consensus_in_state_layer)", "in state"),
		)).
		WithPanel(graph("Ballots validated", units.OpsPerSecond,
			query("sum(rate(smeshery_consensus_ballots_total"+rate+"))", "ballots"),
		)).
		WithPanel(graph("VRF verification", units.OpsPerSecond,
			query("sum(rate(smeshery_consensus_vrf_verifications_total"+rate+"))", "proofs"),
			query("sum(rate(smeshery_consensus_vrf_verification_seconds_total"+rate+"))", "cores"),
		))
}
