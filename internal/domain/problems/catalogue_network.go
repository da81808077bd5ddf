package problems

import "time"

// The guides that several problems name.
const (
	// RestartGuide leads to the last resort of a network.
	RestartGuide = "`docs/operations/network-recovery.md#restarting-a-network-that-has-stopped`"
	forkGuide    = "`docs/operations/network-recovery.md#forks`"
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
		CanCause: pauseConsequences,
		Meaning: "This node is healthy and synced, but the network it sees is not producing blocks: an epoch has no " +
			"ATXs or no beacon, or too little of its weight is voting. Payments are delayed, and these layers have " +
			"no rewards.",
		Diagnosis: "`smeshery status` shows the cause and when blocks will resume. Other nodes show the same, unless " +
			"the network is partitioned.",
		Resolution: "Keep the node running, because its identities must register and vote for the pause to end. " +
			"Restarting it does not help. Make sure that the network has a running PoET and bootstrap server.",
	}
	NetworkStopped = &Problem{
		Name: "NetworkStopped", For: 30 * time.Second, Severity: Critical,
		CanCause: pauseConsequences,
		Meaning: "The network is not producing blocks, and waiting will not change that. Either no identity " +
			"publishes ATXs any more, or the pause spans more layers than a ballot can vote on.",
		Diagnosis: "`smeshery status` shows the cause. Ask other members whether their nodes have blocks.",
		Resolution: "If other members have blocks, connect the node to them. Otherwise agree with them to restart " +
			"the network from a checkpoint, which keeps all balances and identities: " + RestartGuide + ".",
	}
	NodeForked = &Problem{
		Name: "NodeForked", Severity: Critical,
		CanCause: append([]string{"PeersForked"}, forkConsequences...),
		Summary:  "This node is on a fork: its verified history contradicts trusted layer {subject}",
		Meaning: "A bootstrap server has signed a different history, or the `trusted-layer` setting names one. This " +
			"happens after a partition that outlasted the tortoise window. The two sides permanently reject each " +
			"other's ballots, and a payment on one side may not exist on the other.",
		Diagnosis: "Check the `trusted-layer` setting, and ask whether other members have this problem too. If all " +
			"of them do, the bootstrap server itself is on the fork.",
		Resolution: "Do not accept payments. More peers will not help. Agree with the other members on which history " +
			"is canonical, and resync each node on the other side: " + forkGuide + ".",
	}
	PeersForked = &Problem{
		Name: "PeersForked", For: 30 * time.Second, Severity: Warning,
		CanCause: forkConsequences,
		Summary:  "The network may have forked: {subject}",
		Meaning: "At least a third of the compared peers report a different history for a layer that this node can " +
			"no longer revert. Either the network has forked in a long partition, or these peers are lying, which " +
			"costs them nothing. The sides of a fork permanently reject each other's ballots.",
		Diagnosis: "Compare recent blocks with the node of a member you trust.",
		Resolution: "Do not accept payments until a member you trust has the same blocks. More peers will not help. " +
			"If members differ, agree on which history is canonical, and resync each node on the other side: " +
			forkGuide + ".",
	}
	TrustedLayerMissing = &Problem{
		Name: "TrustedLayerMissing", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"NotSynced", "BeaconAtRisk", "RequestsFailing", "WorkFailing"},
		Meaning: "Old votes can be forged, so a node that is new, or was offline for longer than the tortoise " +
			"window, gets the old history from a bootstrap server. It counts no votes until it has that history.",
		Diagnosis: "`smeshery status` shows each server's error.",
		Resolution: "Make sure that this machine can reach `bootstrap-url` or one of `bootstrap-mirrors`, or notify " +
			"those servers' operators. The node then continues automatically.",
	}
)
