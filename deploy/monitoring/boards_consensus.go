package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

func consensusBoard() *dashboard.DashboardBuilder {
	b := consensusDetails.board()
	addLeadership(b)
	addProposals(b)
	addHare(b)
	addBeaconAndTortoise(b)
	return b
}

func addLeadership(b *dashboard.DashboardBuilder) {
	leaders := "(" + sum(consensusLeads) + " / " + expectedLeaders() + ")"
	// Too few leaders are worse than too many, whose writes and signatures are fenced.
	worstLeaders := firstOf(anyUnknown(leaders), "min("+leaders+" < 1)", "max"+leaders)
	exactlyOne := colored(red, step(1, green), step(1+aboveZero, red)).naming("None", "One")
	beacon := func(epoch string) string {
		return ofLeader(`smeshery_consensus_beacon_known{epoch="`+epoch+`"}`, consensusLeads)
	}
	b.WithRow(row("Leadership")).
		WithPanel(summary("Leaders", units.NoUnit, worstLeaders).
			shows("Consensus leaders in the worst node.").
			badOn(exactlyOne, "any number other than one. Without a leader, each layer costs all rewards.")).
		WithPanel(number("Identities", units.NoUnit, sum("smeshery_consensus_identities")).
			shows("The identities that propose and vote through each node.").
			noLimit("It should equal the number of keys on the node.")).
		WithPanel(summary("Beacon", units.NoUnit, worstLowest(beacon("current"))).
			shows("Whether all selected nodes know the current epoch's beacon.").
			badOn(noOrYes(), "No. A node without the beacon cannot propose.")).
		WithPanel(number("Next beacon", units.NoUnit, beacon("next")).
			shows("Whether each node knows the next epoch's beacon.").
			noLimit("It must be known before the current epoch ends.").
			naming("Not yet", "Known")).
		WithPanel(summary("Skipped layers", units.NoUnit,
			worstHighest(orZero(inTimeRange("smeshery_consensus_layers_missed_total")))).
			shows("Layers whose duties the worst node skipped in the selected time range.").
			badFrom(1, "more than 0. The node was overloaded, or its clock jumped."))
}

func addProposals(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Proposals")).
		WithPanel(graph("Proposals", units.Short,
			named("built", increase("smeshery_consensus_proposals_built_total")),
			named("late", increase("smeshery_consensus_proposals_late_total")),
			named("not signed", increase("smeshery_consensus_proposals_unsigned_total"))).
			shows("Proposals by the node's identities.").
			badLines("late|not signed", "each proposal that is late or not signed, because it earns no reward.")).
		WithPanel(graph("Proposal delay, 95th percentile", units.Seconds,
			named("delay", quantile("smeshery_consensus_proposals_delay_seconds"))).
			shows("The time from the start of a layer until its proposals are published.").
			noLimit("It must stay below hare's preround delay, which depends on the network.")).
		WithPanel(graph("Duties, 95th percentile", units.Seconds,
			query(quantile("smeshery_consensus_duty_seconds", "duty"))).
			shows("The duration of each layer duty.").
			noLimit("A duty that takes longer than a layer makes the node skip layers.")).
		WithPanel(graph("Failed duties", units.Short,
			query(increase("smeshery_consensus_duties_failed_total", "duty"))).
			shows("Failed layer duties.").
			badFrom(aboveZero, "more than 0. The consensus log has the error."))
}

func addHare(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Hare")).
		WithPanel(graph("Layers by outcome", units.Short,
			query(increase("smeshery_consensus_hare_layers_total", "outcome"))).
			shows("Hare sessions that ended, with or without agreement.").
			badLines("failed", "sessions that fail repeatedly. Their layers pay no rewards.")).
		WithPanel(graph("Blocks from hare outputs", units.Short,
			query(increase("smeshery_consensus_hare_outputs_total", "made"))).
			shows("Hare outputs, by the kind of block that the node generated.").
			badLines("none", "none, which means that the node could not generate the block.")).
		WithPanel(graph("Local identities' messages", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_hare_published_total")),
			named("not signed", perSecond("smeshery_consensus_hare_unsigned_total"))).
			shows("Hare messages from the node's identities.").
			badLines("not signed", "messages that activation has not signed.")).
		WithPanel(graph("Local message delay from round start, 95th percentile", units.Seconds,
			named("delay", quantile("smeshery_consensus_hare_publish_delay_seconds"))).
			shows("The time from the start of a round until the node's messages are published.").
			noLimit("It must stay well below the duration of a round, which depends on the network.")).
		WithPanel(graph("Validated peer messages", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_consensus_hare_messages_total", "result")))).
			shows("Hare messages from peers, by validation result.").
			noLimit("If hardly any are accepted, check the node's clock and its beacon.")).
		WithPanel(graph("Certify messages", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_certify_published_total"))).
			shows("Certify messages from the node's identities.").
			noLimit("A node with little weight is rarely eligible."))
}

func addBeaconAndTortoise(b *dashboard.DashboardBuilder) {
	behind := func(layer string) string { return behindClock(ofLeader(layer, consensusLeads)) }
	b.WithRow(row("Beacon and tortoise")).
		WithPanel(graph("Beacon messages", units.OpsPerSecond,
			named("published", perSecond("smeshery_consensus_beacon_messages_published_total")),
			named("not signed", perSecond("smeshery_consensus_beacon_requests_unsigned_total"))).
			shows("Beacon protocol messages from the node's identities.").
			badLines("not signed", "messages that activation has not signed.")).
		WithPanel(graph("Layers processed", units.Short,
			named("processed", increase("smeshery_consensus_layers_processed_total"))).
			shows("The layers whose votes the tortoise has counted.").
			noLimit("It should be above 0 once per layer, and is higher while the node catches up.")).
		WithPanel(graph("Behind the clock", units.Short,
			named("processed", behind("smeshery_consensus_processed_layer")),
			named("verified", behind("smeshery_consensus_verified_layer")),
			named("in state", behind("smeshery_consensus_in_state_layer"))).
			shows("How many layers each consensus step lags behind the clock.").
			badOn(layersBehindScale(), "a line that keeps rising, or that stays above a few layers.")).
		WithPanel(graph("Ballots validated", units.OpsPerSecond,
			named("ballots", perSecond("smeshery_consensus_ballots_total"))).
			shows("The ballots that the node has validated.").
			noLimit("A sudden drop means that the node, or much of the network, is cut off.")).
		WithPanel(graph("VRF verification", units.OpsPerSecond,
			named("proofs", perSecond("smeshery_consensus_vrf_verifications_total")),
			named("cores", perSecond("smeshery_consensus_vrf_verification_seconds_total"))).
			shows("VRF proofs verified, and the CPU cores used for them.").
			noLimit("Compare the CPU usage with the machine's core count."))
}
