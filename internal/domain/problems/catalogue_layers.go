package problems

import (
	"math"
	"time"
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
		Name: "StateReverted", Severity: Warning, Window: 15 * time.Minute,
		Check:   rises(metric("state_reverts_total"), 0, 15*time.Minute),
		Summary: "Applied layers were reverted",
		Meaning: "The network decided differently about applied blocks than this node. A single time is normal " +
			"after a partition; repeatedly it is an ongoing partition, or a difference in a rule.",
		Diagnosis: "Logs of consensus for `layers reverted`, and of which layers; dashboard Network, peers.",
		Resolution: "Once: nothing. Repeatedly: compare the state root of a reverted layer with another node, back " +
			"up the data directory, and report it.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	VotesRefused = &Problem{
		Name: "VotesRefused", Severity: Critical, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("This node refuses more than a third of the network's votes, by the rule {subject}",
				exceeds(metric("consensus_refused_weight_ratio").by("rule"), 1.0/3)),
			symptom("The network has refused all proposals of this node in {count} layers",
				exceeds(metric("consensus_proposals_refused_layers"), 2)),
			symptom("Proposals of this node failed its own validation",
				rises(metric("consensus_proposals_invalid_total"), 0, 15*time.Minute)),
		),
		Latency:  3 * mainnetLayer,
		CanCause: []string{"ConsensusFailing", "StateReverted"},
		Logs:     []string{"local proposal invalid"},
		Meaning: "This node and the network disagree on which ballots or proposals are valid. Its state may differ " +
			"from the network's, and refused proposals earn nothing.",
		Diagnosis: "`docs/concepts/verdicts.md` explains the rules. The log has `local proposal invalid`, and the " +
			"debug log of the node that refuses has `message not accepted`.",
		Resolution: "For `dependency_missing`, connect the node to further peers. Otherwise compare its " +
			"configuration and its clock with the network's. If they agree, report it with the log.",
	}
	NodeIsolated = &Problem{
		Name: "NodeIsolated", For: 2 * time.Minute, Severity: Critical, Transient: true,
		Latency: 2 * mainnetLayer,
		CanCause: []string{
			"NotSynced", "EvidenceMissing", "MessagesStuck", "LayerWorkFailing", "StateReverted", "WeightSilent",
		},
		Meaning: "The node has no peers, or less than a quarter of the weight of the other identities has voted in " +
			"the last two layers. Either it is cut off, with its peers, or the network has stopped. It goes on " +
			"signing, but makes no blocks alone.",
		Diagnosis: "`smeshery peers`; dashboard Network, dials by outcome; whether another node of the network has " +
			"blocks in these layers.",
		Resolution: "Connect the node to a peer that is in the network. It finds its peers through the settings " +
			"`bootnodes` and `direct`.",
	}
	ConsensusFailing = &Problem{
		Name: "ConsensusFailing", For: 30 * time.Second, Severity: Warning, Transient: true, Window: recentLayersTime,
		Check: symptom("Hare failed in {count} layers",
			rises(metric("consensus_hare_layers_total").where("outcome", "failed"), 1, 15*time.Minute)),
		Latency:  recentLayersTime,
		CanCause: []string{"EligibilitiesLost", "FinalityDelayed"},
		Logs:     []string{"hare failed"},
		Meaning: "Hare or the tortoise does not decide recent layers on this node, or they stay empty. No identity " +
			"is rewarded for an empty layer.",
		Diagnosis: "The console's page Layers; logs of consensus for `hare failed`; the delay of proposals and of " +
			"hare's messages on dashboard Consensus; whether other nodes have blocks in these layers.",
		Resolution: "Compare these layers with another node. If it has the same, too much of the network's weight " +
			"is offline or late, and you can only wait. Otherwise the dashboard Consensus shows which messages this " +
			"node lacks.",
	}
	FinalityDelayed = &Problem{
		Name: "FinalityDelayed", For: 30 * time.Second, Severity: Warning, Transient: true,
		Check:   unverifiedLayers,
		Summary: "Payments of the last {count} layers are not final, even if they are executed",
		Meaning: "The state follows hare, or two thirds of the votes that were cast. But a layer is verified only " +
			"when enough of the whole weight has voted on it. That takes longer after a pause, after a sudden " +
			"growth, and while weight is offline. Until then its block can be reverted.",
		Diagnosis: "Dashboard Consensus: the verified layer; whether another node of the network has the same.",
		Resolution: "Do not rely on a payment until its layer is final (`docs/concepts/assumptions.md`). The node " +
			"needs nothing, and verifies these layers when enough votes have arrived. If other nodes have verified " +
			"them, connect this node to them.",
	}
	WeightSilent = &Problem{
		Name: "WeightSilent", For: 30 * time.Second, Severity: Warning, Transient: true,
		Latency:  recentLayersTime,
		CanCause: []string{"FinalityDelayed"},
		Meaning: "A third or more of the weight that recently voted has stopped. It may have left, or it may be on " +
			"the other side of a partition, where it confirms other payments. This node cannot tell which, so it " +
			"reports no further layer as final. It still votes, applies blocks and earns.",
		Diagnosis: "Ask the large members whether their nodes run, and whether they have the same recent blocks.",
		Resolution: "If the missing nodes run, connect this node to them. If they have left for good, run " +
			"`smeshery node confirm-departure`. The wait ends by itself when the weight votes again, or after the " +
			"tortoise's window (`docs/concepts/assumptions.md#when-a-payment-is-final`).",
	}
	NotSynced = &Problem{
		Name: "NotSynced", For: 2 * time.Minute, Severity: Critical, Transient: true,
		CanCause: []string{"CatchingUp"},
		Summary:  "The node is not synced and does not participate",
		Meaning:  "The node is behind the network and does not gain on it, so it neither proposes nor votes.",
		Diagnosis: "Dashboard Network: layers by the clock, processed, applied. Logs of consensus for `processing " +
			"layers failed`, `blocks missing`.",
		Resolution: "`smeshery status` shows the step at which the sync stands, and `smeshery peers` whom it can " +
			"ask. The node catches up by itself.",
	}
	LayersBehind = &Problem{
		Name: "LayersBehind", For: 30 * time.Second, Severity: Critical, Transient: true,
		Latency:  StateLag * mainnetLayer,
		CanCause: []string{"ConsensusFailing"},
		Meaning: "Votes are not tallied, layers are not applied, or they have no blocks. Clients see old balances, " +
			"and no rewards are credited.",
		Diagnosis: "Whether another node of the network has blocks in these layers; logs of consensus and of state. " +
			"After `blocks of lost layers are not stored`, state needs a newer backup or a checkpoint " +
			"(`docs/operations/backups.md`).",
		Resolution: "The node has found no sign that the whole network has paused. The logs of consensus and state " +
			"show what they wait for. If another node lacks the same blocks, the cause is not in this node.",
	}
	CatchingUp = &Problem{
		Name: "CatchingUp", For: 30 * time.Minute, Severity: Warning, Transient: true,
		CanCause: []string{
			"LayersBehind", "BeaconMissing", "BeaconAtRisk", "Overloaded", "StepFailing", "BootstrapDocumentOverdue",
		},
		Summary: "The node is catching up with the network",
		Meaning: "It fetches and processes what it has missed. Until it is synced, its identities neither " +
			"propose nor vote.",
		Diagnosis:  "`smeshery status` shows the step of the sync, and when it will end.",
		Resolution: "Wait. If the sync stops gaining on the network, this becomes NotSynced.",
	}
)

func unverifiedLayers(m Metrics) Values {
	clock := m.Value(metric("consensus_clock_layer"))
	verified := m.Value(metric("consensus_verified_layer"))
	genesis := m.Value(metric("consensus_effective_genesis_layer"))
	return clock.minus(verified.with(genesis, math.Max)).above(20)
}
