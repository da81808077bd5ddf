package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// By how many layers the tortoise, the state and the last block may be behind the clock. The state is a warning
// beyond AppliedLag, and critical beyond StateLag.
const (
	ProcessedLag = 4
	AppliedLag   = 4
	StateLag     = 12
	BlockLag     = 8
)

var layersProblems = []*Problem{
	NodeIsolated,
	NotSynced,
	CatchingUp,
	LayersBehind,
	ConsensusFailing,
	UpgradeNeeded,
	FinalityDelayed,
	WeightSilent,
	VotesRefused,
	{
		Name: "StateReverted", Severity: Warning, Event: true,
		Code:    health.StateReverted,
		Summary: "Applied layers were reverted",
		Meaning: "The network rejected blocks that this node had applied. One revert is normal after a partition. " +
			"Repeated reverts mean an ongoing partition or a difference in protocol rules.",
		Diagnosis: "Search the consensus log for `layers reverted` to see which layers. Check peers on the Network " +
			"dashboard.",
		Resolution: "A single revert needs no action. If it repeats, compare the state root of a reverted layer with " +
			"another node, back up the data directory, and report it.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	VotesRefused = &Problem{
		Name: "VotesRefused", Severity: Critical, Event: true,
		Code:     health.VotesRefused,
		CanCause: []string{"ConsensusFailing", "StateReverted"},
		Meaning: "This node and the network disagree on which ballots or proposals are valid. Its state may differ " +
			"from the network's, and rejected proposals earn nothing.",
		Diagnosis: "`docs/troubleshooting.md` explains the rules. Search this node's log for `local proposal " +
			"invalid`, and the rejecting node's debug log for `message not accepted`.",
		Resolution: "For `dependency_missing`, connect the node to more peers. Otherwise compare its configuration " +
			"and clock with the network's. If they match, report it and attach the log.",
	}
	NodeIsolated = &Problem{
		Name: "NodeIsolated", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{
			"NotSynced", "EvidenceMissing", "MessagesStuck", "WorkFailing", "StateReverted", "WeightSilent",
		},
		Meaning: "The node has no peers, or less than a quarter of the other identities' weight voted in the last " +
			"two layers. Either the node and its peers are cut off, or the network has stopped. The node keeps " +
			"signing, but does not make blocks on its own.",
		Diagnosis: "Run `smeshery peers`, and check dials by outcome on the Network dashboard. Check whether another " +
			"node in the network has blocks in these layers.",
		Resolution: "Connect the node to a peer that is part of the network. It finds peers through the `bootnodes` " +
			"and `direct` settings.",
	}
	ConsensusFailing = &Problem{
		Name: "ConsensusFailing", For: 30 * time.Second, Severity: Warning, Transient: true, Event: true,
		CanCause: []string{"EligibilitiesLost", "FinalityDelayed"},
		Meaning: "Hare or the tortoise is not deciding recent layers on this node, or they stay empty. No identity " +
			"is rewarded for an empty layer.",
		Diagnosis: "Open the console's Layers page, and search the consensus log for `hare failed`. Check proposal " +
			"and hare message latency on the Consensus dashboard, and whether other nodes have blocks in these layers.",
		Resolution: "Compare these layers with another node. If it shows the same, too much of the network's weight " +
			"is offline or late, and you can only wait. Otherwise the Consensus dashboard shows which messages this " +
			"node is missing.",
	}
	FinalityDelayed = &Problem{
		Name: "FinalityDelayed", For: 30 * time.Second, Severity: Warning, Transient: true,
		Code:    health.FinalityDelayed,
		Summary: "Payments in the last {count} {layer|layers} are not final, even if they were executed",
		Meaning: "The state follows hare, or two thirds of the votes that were cast, but a layer is verified only " +
			"when enough of the total weight has voted on it. That takes longer after a pause, after sudden network " +
			"growth, and while weight is offline. Until then, its block can be reverted.",
		Diagnosis: "Check the verified layer on the Consensus dashboard, and compare it with another node in the " +
			"network.",
		Resolution: "Do not rely on a payment until its layer is final (`docs/concepts/assumptions.md`). No action " +
			"is needed: the node verifies these layers when enough votes have arrived. If other nodes have verified " +
			"them, connect this node to them.",
	}
	WeightSilent = &Problem{
		Name: "WeightSilent", For: 30 * time.Second, Severity: Warning, Transient: true,
		CanCause: []string{"FinalityDelayed"},
		Meaning: "A third or more of the weight that recently voted has stopped voting. It may have left, or it may " +
			"be on the other side of a partition, confirming different payments. This node cannot tell which, so it " +
			"stops reporting layers as final. It still votes, applies blocks and earns rewards.",
		Diagnosis: "Ask the largest members whether their nodes are running and have the same recent blocks.",
		Resolution: "If the missing nodes are running, connect this node to them. If they have left for good, run " +
			"`smeshery node confirm-departure`. The wait ends automatically when the weight votes again, or after " +
			"the tortoise window (`docs/concepts/assumptions.md#when-a-payment-is-final`).",
	}
	NotSynced = &Problem{
		Name: "NotSynced", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"CatchingUp"},
		Summary:  "The node is not synced and is not participating",
		Meaning:  "The node is behind the network and is not catching up, so it neither proposes nor votes.",
		Diagnosis: "Compare the current, processed and applied layers on the Network dashboard. Search the consensus " +
			"log for `processing layers failed` and `blocks missing`.",
		Resolution: "`smeshery status` shows the current sync step, and `smeshery peers` shows the peers it can sync " +
			"from. The node catches up automatically.",
	}
	LayersBehind = &Problem{
		Name: "LayersBehind", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause: []string{"ConsensusFailing"},
		Meaning: "Votes are not tallied, layers are not applied, or they have no blocks. Clients see stale balances, " +
			"and no rewards are credited.",
		Diagnosis: "Check whether another node in the network has blocks in these layers, and read the consensus and " +
			"state logs. After `blocks of lost layers are not stored`, the state service needs a newer backup or a " +
			"checkpoint (`docs/operations/backups.md`).",
		Resolution: "The consensus and state logs show what they are waiting for. If another node is missing the " +
			"same blocks, the cause is not in this node.",
	}
	CatchingUp = &Problem{
		Name: "CatchingUp", For: 30 * time.Minute, Severity: Warning, Transient: true,
		CanCause: []string{
			"LayersBehind", "BeaconMissing", "BeaconAtRisk", "Overloaded", "StepFailing", "BootstrapDocumentOverdue",
		},
		Summary: "The node is catching up with the network",
		Meaning: "The node is fetching and processing what it missed. Until it is synced, its identities neither " +
			"propose nor vote.",
		Diagnosis:  "`smeshery status` shows the current sync step and its ETA.",
		Resolution: "Wait. If the sync stops gaining on the network, this becomes NotSynced.",
	}
)
