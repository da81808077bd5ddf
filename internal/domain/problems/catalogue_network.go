package problems

import "time"

// The guides that several problems name.
const (
	// RestartGuide leads to the last resort of a network.
	RestartGuide = "`docs/operations/networks.md#restarting-a-network-that-has-stopped`"
	forkGuide    = "`docs/operations/running.md#forks`"
)

var networkProblems = []*Problem{NetworkPaused, NetworkStopped, NodeForked, PeersForked, TrustedLayerMissing}

// pauseConsequences are what a node without a fault can report while its network makes no blocks.
var pauseConsequences = []string{
	"ConsensusFailing", "FinalityDelayed", "DutyFailed", "EligibilitiesLost", "ATXMissed", "BeaconAtRisk",
	"BeaconMissing", "BootstrapDocumentOverdue", "WeightSilent",
}

// forkConsequences are what a node reports while it rejects the ballots of the other side of a fork.
var forkConsequences = []string{
	"NetworkPaused", "NodeIsolated", "NotSynced", "VotesRefused", "LayersBehind", "ConsensusFailing",
	"FinalityDelayed", "EligibilitiesLost", "StateReverted", "WeightSilent",
}

// Problems that the gateway finds.
var (
	NetworkPaused = &Problem{
		Name: "NetworkPaused", For: 30 * time.Second, Severity: Warning, Transient: true,
		Latency:  2 * mainnetEpoch, // a missed registration stops the blocks that much later
		CanCause: pauseConsequences,
		Meaning: "This node works and is synced, but the network that it sees makes no blocks: an epoch has no ATXs " +
			"or no beacon, or too little of its weight votes. Payments wait, and these layers have no rewards.",
		Diagnosis: "`smeshery status` names the cause, and the time at which blocks return. Another node of the " +
			"network shows the same, unless the network is partitioned.",
		Resolution: "Keep the node running, because its identities must register and vote for the pause to end. " +
			"Restarting it does not help. Make sure that a PoET and a bootstrap server of the network run.",
	}
	NetworkStopped = &Problem{
		Name: "NetworkStopped", For: 30 * time.Second, Severity: Critical,
		Latency:  6 * mainnetEpoch,
		CanCause: pauseConsequences,
		Meaning: "The network makes no blocks, and waiting will not change that. Either no identity publishes ATXs " +
			"any more, or the pause has more layers than a ballot can vote on.",
		Diagnosis: "`smeshery status` names the cause. Ask other members whether their nodes have blocks.",
		Resolution: "If other members have blocks, connect the node to them. Otherwise agree with them to restart " +
			"the network from a checkpoint, which keeps all balances and identities: " + RestartGuide + ".",
	}
	NodeForked = &Problem{
		Name: "NodeForked", Severity: Critical,
		Latency:  2 * mainnetEpoch, // a trusted layer is older than the tortoise's window
		CanCause: append([]string{"PeersForked"}, forkConsequences...),
		Summary:  "This node is on a fork: its verified history contradicts the trusted layer {subject}",
		Meaning: "A bootstrap server has signed another history, or the setting `trusted-layer` names one. That " +
			"happens after a partition that was longer than the tortoise's window. The two sides reject each " +
			"other's ballots for ever, and a payment on one side may not exist on the other.",
		Diagnosis: "The setting `trusted-layer`; whether other members have this problem too. If all have it, the " +
			"bootstrap server itself is on the fork.",
		Resolution: "Accept no payments. More peers do not help. Agree with the other members which history counts, " +
			"and sync each node of the other side again: " + forkGuide + ".",
	}
	PeersForked = &Problem{
		Name: "PeersForked", For: 30 * time.Second, Severity: Warning,
		Latency:  2 * mainnetEpoch,
		CanCause: forkConsequences,
		Summary:  "The network may have forked: {subject}",
		Meaning: "At least a third of the compared peers name another history for a layer that this node can no " +
			"longer revert. Either the network has forked in a long partition, or these peers lie, which costs " +
			"them nothing. The sides of a fork reject each other's ballots for ever.",
		Diagnosis: "Compare the recent blocks with the node of a member whom you trust.",
		Resolution: "Accept no payments until a member whom you trust has the same blocks. More peers do not help. " +
			"If members differ, agree which history counts, and sync each node of the other side again: " +
			forkGuide + ".",
	}
	TrustedLayerMissing = &Problem{
		Name: "TrustedLayerMissing", For: 2 * time.Minute, Severity: Critical, Transient: true,
		Latency:  mainnetEpoch, // the sync first fetches the ATXs
		CanCause: []string{"NotSynced", "BeaconAtRisk", "RequestsFailing"},
		Logs:     []string{"trusted layer not available; the sync waits for it", "syncing failed; retrying"},
		Meaning: "Old votes can be forged. So a node that joins, or was away for longer than the tortoise's window, " +
			"takes the old history from a bootstrap server. It counts no votes until it has that history.",
		Diagnosis: "`smeshery status` shows the error of each server.",
		Resolution: "Make sure that this machine reaches `bootstrap-url` or one of `bootstrap-mirrors`, or notify " +
			"the operators of these servers. The node then continues by itself.",
	}
)
