package problems

import (
	"math"
	"time"
)

// By how many layers each of these may be behind the clock.
const (
	// ProcessedLag is for LayerNotProcessed.
	ProcessedLag = 4
	// AppliedLag is for LayerNotApplied.
	AppliedLag = 4
	// StateLag is for StateBehind.
	StateLag = 12
	// BlockLag is for NoBlocks.
	BlockLag = 8
)

var layersProblems = []*Problem{
	NoPeers,
	NotSynced,
	CatchingUp,
	NetworkSilent,
	ClockBehindHistory,
	LayerNotProcessed,
	LayerNotApplied,
	StateBehind,
	NoBlocks,
	LayersEmpty,
	{
		Name: "BallotsWaiting", For: 30 * time.Second, Severity: Critical,
		Check:    exceeds(metric("consensus_ballots_waiting_layers"), 8),
		CanCause: []string{"TortoiseStalled", "NoBlocks"},
		Summary:  "Ballots have waited for a beacon for {count} layers",
		Meaning: "The tortoise has ballots of an epoch whose beacon it does not know. Until then, this node " +
			"cannot vote, and its identities cannot propose.",
		Diagnosis: "`smeshery_consensus_beacon_known`; the epoch's row in `consensus.beacons`; logs of consensus " +
			"for `beacon adopted` and `conflicting beacon ignored`.",
		Resolution: "Without a row: see BeaconMissing. With one, restart consensus, which loads it from there, and " +
			"report it.",
	},
	{
		Name: "BallotsRefused", Severity: Critical,
		Check:    exceeds(metric("consensus_refused_weight_ratio").by("rule"), 1.0/3),
		CanCause: []string{"TortoiseStalled", "StateReverted", "ProposalsRefused"},
		Summary:  "This node refuses more than a third of the network's votes, by the rule {subject}",
		Meaning: "This node does not count ballots that others build on, so its state may differ from theirs. The " +
			"rule is the reason why it refused the first ballot.",
		Diagnosis: "`docs/concepts/verdicts.md` explains the rules; the debug log has `message not accepted`.",
		Resolution: "For `dependency_missing`, connect the node to further peers. Otherwise compare its " +
			"configuration and its clock with the network's. If they agree, report it with the log.",
	},
	{
		Name: "StateReverted", Severity: Warning, Window: 15 * time.Minute,
		Check:   rises(metric("state_reverts_total"), 0, 15*time.Minute),
		Summary: "Applied layers were reverted",
		Meaning: "The network decided differently about applied blocks than this node. A single time is normal " +
			"after a partition; repeatedly it is an ongoing partition, or a difference in a rule.",
		Diagnosis: "Logs of consensus for `layers reverted`, and of which layers; dashboard Network, peers.",
		Resolution: "Once: nothing. Repeatedly: compare the state root of a reverted layer with another node, back " +
			"up the data directory, and report it.",
	},
	{
		Name: "StateLostLayers", Severity: Warning, Window: 15 * time.Minute,
		Check:   rises(metric("consensus_layers_lost_total"), 0, 15*time.Minute),
		Summary: "State had lost {count} applied layers, which were applied again",
		Meaning: "Another client than consensus reverted state, or its tables were restored from an older backup. " +
			"Consensus detected it and had the layers applied again, with the same blocks.",
		Diagnosis: "Logs of consensus for `state lost layers that it had applied`, with the layers; who has the " +
			"NATS key of consensus or credentials for Postgres; recent restores.",
		Resolution: "After a restore: nothing. Otherwise find the cause: no service reverts without a log line " +
			"`layers reverted` of consensus.",
	},
	{
		Name: "TortoiseStalled", For: 5 * time.Minute, Severity: Warning,
		Check: func(m Metrics) Values {
			clock := m.Value(metric("consensus_clock_layer"))
			verified := m.Value(metric("consensus_verified_layer"))
			genesis := m.Value(metric("consensus_effective_genesis_layer"))
			return clock.minus(verified.with(genesis, math.Max)).above(20)
		},
		Summary: "No layer was verified for {count} layers",
		Meaning: "Votes do not reach the tortoise's threshold: much of the weight does not vote, or this node " +
			"does not receive the ballots.",
		Diagnosis: "Ballots validated on dashboard Consensus; peers; whether the beacon is the network's.",
		Resolution: "If this node is disconnected, restore its connection. If much of the network is offline, wait: " +
			"the tortoise switches to full mode.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	NoPeers = &Problem{
		Name: "NoPeers", For: time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"NetworkSilent", "GossipBacklog", "SyncFailing", "BootstrapDocumentOverdue"},
		Summary:  "The node has no peers",
		Meaning:  "It receives nothing from the network, and its proposals and ATXs reach no other node.",
		Diagnosis: "Dashboard Network, dials by outcome; logs of gossip; whether the bootnodes and direct peers " +
			"run, and belong to the same network.",
		Resolution: "Restore the machine's connection, or correct `bootnodes` and `direct` in the settings.",
	}
	LayersEmpty = &Problem{
		Name: "LayersEmpty", Severity: Warning, Window: recentLayersTime,
		CanCause: []string{"HareFailed", "EligibilitiesLost"},
		Summary:  "{count} of the last 16 layers had proposals and no block",
		Meaning: "Hare repeatedly fails or agrees on no proposal, or its blocks are voted down. No identity is " +
			"rewarded for these layers.",
		Diagnosis: "The console's page Layers; logs of consensus for `hare failed`; the delay of proposals and of " +
			"hare's messages on dashboard Consensus; whether other nodes have blocks in these layers.",
		Resolution: "Check the clock, the peers and the load of the machine. If other nodes have no blocks either, " +
			"too much of the network's weight is offline or late.",
	}
	ClockBehindHistory = &Problem{
		Name: "ClockBehindHistory", For: 2 * time.Minute, Severity: Critical,
		CanCause:  []string{"NotSynced"},
		Summary:   "The clock is {count} layers behind the stored history",
		Meaning:   "The clock is behind now, or was ahead earlier. The node is not synced.",
		Diagnosis: "`timedatectl`, or `chronyc tracking`; logs of consensus for `local clock was ahead`.",
		Resolution: "Synchronise the clock with NTP. Once peers confirm it, the node rewinds empty layers by " +
			"itself. It never rewinds blocks: if it has made some in the future, wait until their time.",
	}
	NotSynced = &Problem{
		Name: "NotSynced", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"CatchingUp"},
		Summary:  "The node is not synced and does not participate",
		Meaning:  "The node is behind the network and does not gain on it, so it neither proposes nor votes.",
		Diagnosis: "Dashboard Network: layers by the clock, processed, applied. Logs of consensus for `processing " +
			"layers failed`, `blocks missing`.",
		Resolution: "Check that the node's peers are in the network, with `smeshery peers`, and that the " +
			"machine is not overloaded. The node catches up by itself.",
	}
	NetworkSilent = &Problem{
		Name: "NetworkSilent", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"NotSynced", "EvidenceMissing", "ProposalsRefused", "StateReverted"},
		Summary:  "The node has peers, but receives hardly any ballots of other nodes",
		Meaning: "Less than a quarter of the weight of the other identities has voted in the last two layers. Either " +
			"the node's peers are cut off from the network too, or the network has stopped. The node goes on " +
			"signing, but makes no blocks alone.",
		Diagnosis:  "`smeshery peers`; whether another node of the network has blocks in these layers.",
		Resolution: "Restore the machine's connection, or add a peer that is in the network to `direct`.",
	}
	LayerNotProcessed = &Problem{
		Name: "LayerNotProcessed", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{"StateBehind", "TortoiseStalled"},
		Summary:  "The tortoise is {count} layers behind the clock",
		Meaning: "Votes of recent layers are not tallied. After a few more layers the node's ballots become " +
			"useless.",
		Diagnosis: "`smeshery_consensus_duties_failed_total{duty=\"processing\"}`, logs `processing layers failed`; " +
			"`smeshery_state_serving`; calls from consensus on dashboard Bus.",
		Resolution: "Check the load of the machine and of Postgres. If that is low, restart consensus, which " +
			"is safe, and report it with the log.",
	}
	LayerNotApplied = &Problem{
		Name: "LayerNotApplied", For: 30 * time.Second, Severity: Warning, Transient: true,
		CanCause: []string{"EligibilitiesLost"},
		Summary:  "The state is {count} layers behind the clock",
		Meaning:  "Blocks are not executed. Proposals are built on an old state and without a mesh hash.",
		Diagnosis: "Dashboard Consensus, blocks from hare outputs; dashboard Network, applying a block; logs of " +
			"state.",
		Resolution: "Check the load of the machine and of Postgres. The dashboard Network shows which phase " +
			"of applying a block is slow.",
	}
	StateBehind = &Problem{
		Name: "StateBehind", For: time.Minute, Severity: Critical, Transient: true,
		CanCause:  []string{"LayerNotApplied", "NoBlocks"},
		Summary:   "The state is {count} layers behind the clock",
		Meaning:   "No layers are applied. Clients see old balances, and rewards are not credited.",
		Diagnosis: "As for LayerNotApplied; `smeshery_state_serving` (0 everywhere: NoLeaseHeld).",
		Resolution: "Restart state if it hangs. If consensus logs `blocks of lost layers are not stored`, state was " +
			"restored from a backup that lacks them and no peer has them: restore a newer one, or recover from a " +
			"checkpoint (`docs/operations/backups.md`). If a block is permanently rejected, the log names the broken " +
			"rule: back up the data directory and report it.",
	}
	NoBlocks = &Problem{
		Name: "NoBlocks", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{"LayersEmpty", "TortoiseStalled"},
		Summary:  "No layer had a block for {count} layers",
		Meaning: "The network makes no blocks, or this node does not receive them. No transactions are executed, " +
			"and no rewards are paid. `/readyz` stays 200, since another process could not help.",
		Diagnosis: "Whether the node also has BallotsWaiting, DutyFailed or HareFailed; whether identities have " +
			"ATXs of this epoch; a public explorer for the network's own state.",
		Resolution: "If the whole network has paused, wait: identities need an ATX again, and votes decide " +
			"about the layers without ballots. That takes half as many layers as were missed, and at most about two " +
			"epochs. If other nodes have blocks, restart consensus, and report it with the log.",
	}
	CatchingUp = &Problem{
		Name: "CatchingUp", For: 30 * time.Minute, Severity: Warning, Transient: true,
		CanCause: []string{
			"LayerNotProcessed", "BeaconMissing", "NextBeaconMissing", "LayersMissed", "StepFailing", "IdentityStuck",
			"BootstrapDocumentOverdue",
		},
		Summary: "The node is catching up with the network",
		Meaning: "It fetches and processes what it has missed. Until it is synced, its identities neither " +
			"propose nor vote.",
		Diagnosis:  "`smeshery status` shows the step of the sync, and when it will end.",
		Resolution: "Wait. If the sync stops gaining on the network, this becomes NotSynced.",
	}
)
