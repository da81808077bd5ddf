package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

func networkBoard() *dashboard.DashboardBuilder {
	b := networkDetails.board()
	addPosition(b)
	addGossip(b)
	addPeers(b)
	return b
}

func addPosition(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Now")).
		WithPanel(number("Epoch", units.NoUnit, highest("smeshery_consensus_clock_epoch")).
			shows("The current epoch according to each node's clock.").
			noLimit("All nodes of a network should agree.")).
		WithPanel(number("Current layer", units.NoUnit, clockLayer()).
			shows("The current layer according to each node's clock.").
			noLimit("All nodes of a network should agree.")).
		WithPanel(number("Applied layer", units.NoUnit, appliedLayer()).
			shows("The last layer that each node has applied to its state.").
			noLimit("It should follow the current layer.")).
		WithPanel(summary("Layers behind", units.NoUnit, worstHighest(behindClock(appliedLayer()))).
			shows("How many layers the worst node's state lags behind its clock. One is normal.").
			badOn(layersBehindScale(), "more than a few. Balances and rewards are then outdated.")).
		WithPanel(summary("Synced", units.NoUnit, worstLowest(synced())).
			shows("Whether all selected nodes are synced and take part in consensus.").
			badOn(noOrYes(), "No. A node that is not synced neither proposes nor votes.")).
		WithPanel(summary("Peers", units.NoUnit, worstLowest(peers())).
			shows("The lowest peer count of any node.").
			badOn(peersScale(), "0, unless the network is standalone.")).
		WithRow(row("Problems")).
		WithPanel(graph("Problems", units.Short,
			query(orZero(highest(problems.NodeMetric+" or "+problems.ProcessMetric, "problem")))).
			shows("A line is at 1 while its problem is an alert.").
			badFrom(aboveZero, "each line above 0. The runbook has an entry for each problem.")).
		WithRow(row("Layers")).
		WithPanel(graph("Layers", units.NoUnit,
			named("clock", clockLayer()),
			named("processed", ofLeader("smeshery_consensus_processed_layer", consensusLeads)),
			named("verified", ofLeader("smeshery_consensus_verified_layer", consensusLeads)),
			named("applied", appliedLayer())).
			shows("The current layer, and the last layers that were processed, verified and applied.").
			noLimit("All lines should rise together. A flat line shows the step that is stuck.")).
		WithPanel(graph("Blocks and transactions", units.Short,
			named("mempool", highest("smeshery_state_mempool_transactions")),
			query(orZero(increase("smeshery_state_transactions_total", "outcome")))).
			shows("Transactions in applied blocks and in the mempool.").
			noLimit("A mempool that only grows means that no blocks are applied.")).
		WithPanel(graph("Block apply time, 95th percentile", units.Seconds,
			query(quantile("smeshery_state_layer_seconds", "phase"))).
			shows("The duration of each phase of applying a block.").
			noLimit("Together they must take much less time than a layer."))
}

func addGossip(b *dashboard.DashboardBuilder) {
	b.WithRow(row("Gossip")).
		WithPanel(graph("Local messages by topic", units.OpsPerSecond,
			query(perSecond(`smeshery_gossip_local_messages_total{outcome="published"}`, "topic"))).
			shows("The messages that the node has published.").
			noLimit("A node whose identities are eligible should publish proposals.")).
		WithPanel(stacked("Local messages by outcome", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_local_messages_total", "outcome"))).
			shows("Outcomes of the node's own messages.").
			badLines("retried|expired", "retried messages, which the network did not accept, and expired votes.")).
		WithPanel(graph("Unpublished votes and proposals", units.Short,
			named("messages", sum("smeshery_consensus_unpublished_messages"))).
			shows("The votes and proposals that wait for gossip or for peers.").
			noLimit("It should return to 0 within seconds.")).
		WithPanel(graph("Validated ATXs, malfeasance proofs and PoET proofs", units.OpsPerSecond,
			query(perSecond("smeshery_activation_objects_total", "object", "result"))).
			shows("The objects that activation has validated, by result.").
			noLimit("If most are rejected, the node's settings may differ from the network's.")).
		WithPanel(graph("Blocks and transactions validated", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_state_validations_total", "kind", "result")))).
			shows("The objects that state has validated, by result.").
			noLimit("Anyone can send invalid transactions, but blocks should be accepted.")).
		WithPanel(graph("Peer requests", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_requests_served_total", "protocol", "outcome"))).
			shows("The requests that peers have sent to the node, by outcome.").
			badLines("failed", "failed requests, for which the database returned an error.")).
		WithPanel(graph("Objects fetched from peers", units.OpsPerSecond,
			query(perSecond("smeshery_gossip_fetched_objects_total", "kind", "outcome"))).
			shows("The objects that the node has requested from peers, by outcome.").
			badLines("failed", "objects that keep failing, because no peer provides them in time."))
}

func addPeers(b *dashboard.DashboardBuilder) {
	offset := func(service string) string {
		return orZero(highest("abs(smeshery_" + service + "_clock_offset_seconds)"))
	}
	b.WithRow(row("Peers")).
		WithPanel(graph("Connections", units.Short, query(orZero(sum("smeshery_gossip_connections", "direction")))).
			shows("Peer connections. A standalone network has none.").
			noLimit("Without inbound connections, other nodes probably cannot reach the node's port.")).
		WithPanel(graph("Traffic", units.BytesPerSecondSI,
			query(orZero(perSecond("smeshery_gossip_traffic_bytes_total", "protocol", "direction")))).
			shows("Peer traffic, by protocol.").
			noLimit("Compare it with the machine's bandwidth.")).
		WithPanel(graph("Streams", units.Short, query(orZero(sum("smeshery_gossip_streams", "protocol")))).
			shows("The open streams with peers, by protocol.").
			noLimit("They should follow the number of peers.")).
		WithPanel(graph("Peer messages", units.OpsPerSecond,
			query(orZero(perSecond("smeshery_gossip_peer_messages_total", "outcome")))).
			shows("Gossip messages from peers, by outcome.").
			noLimit("Duplicates are normal, because several peers relay each message. Silence is not.")).
		WithPanel(graph("Peer message validation, 95th percentile", units.Seconds,
			query(orZero(quantile("smeshery_gossip_validation_seconds", "topic")))).
			shows("The time to validate a peer's message.").
			noLimit("Hare messages must be validated well within a round.")).
		WithPanel(graph("Peers that relay a topic", units.Short,
			query(orZero(ofLeader("smeshery_gossip_mesh_peers", gossipLeads, "topic")))).
			shows("The peers with which the node exchanges all messages on a topic.").
			badBelow(1, "0, unless the network is standalone.")).
		WithPanel(graph("Dials and pings", units.OpsPerSecond,
			named("dials {{outcome}}", orZero(perSecond("smeshery_gossip_dials_total", "outcome"))),
			named("pings {{outcome}}", orZero(perSecond("smeshery_gossip_pings_total", "outcome")))).
			shows("Attempts to connect to peers, and pings to the configured peers.").
			noLimit("Many dials fail in an open network, but some must succeed.")).
		WithPanel(graph("Clock", units.Seconds,
			named("gossip to peers", offset("gossip")),
			named("consensus to gossip", offset("consensus")),
			named("activation to gossip", offset("activation"))).
			shows("The clock offset between the node and its peers, and between its processes.").
			badFrom(2, "more than two seconds. Proposals and votes are then too early or too late.")).
		WithPanel(graph("Hostile or overloaded peers", units.Short,
			named("unsent", orZero(increase("smeshery_gossip_unsent_messages_total"))),
			named("below {{threshold}}", orZero(sum("smeshery_gossip_penalised_peers", "threshold"))),
			named("dropped {{protocol}}", orZero(increase("smeshery_gossip_dropped_requests_total", "protocol")))).
			shows("Peers with low gossip scores, requests that exceed their protocol's limits, "+
				"and messages for peers that read too slowly.").
			badLines("unsent|dropped", "sustained losses, which mean an attack or too little bandwidth."))
}
