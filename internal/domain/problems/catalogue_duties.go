package problems

import (
	"math"
	"time"
)

// RecentLayers is the number of past layers that count for EligibilitiesLost and LayersEmpty.
const RecentLayers = 16

// The times of mainnet, which bound those of other networks well enough for the Window of a problem.
const (
	recentLayersTime = RecentLayers * 5 * time.Minute
	mainnetEpoch     = 14 * 24 * time.Hour
)

// beaconLayers is how many layers before an epoch its beacon is expected. A bootstrap document cannot come much
// earlier, because it also has the active set.
const beaconLayers = 12

var dutiesProblems = []*Problem{
	{
		Name: "LayersMissed", Severity: Warning, Window: 15 * time.Minute,
		Check:    rises(metric("consensus_layers_missed_total"), 0, 15*time.Minute),
		CanCause: []string{"EligibilitiesLost"},
		Summary:  "{count} layers were skipped",
		Meaning: "Duties of a layer took longer than the layer, or the clock jumped. All identities lost the " +
			"rewards of the skipped layers.",
		Diagnosis: "Duration of duties on dashboard Consensus; time synchronisation of the machine; suspended " +
			"machines.",
		Resolution: "Reduce the load of the machine or of Postgres; fix time synchronisation.",
	},
	{
		Name: "DutyFailed", Severity: Warning, Window: 10 * time.Minute,
		Check:    rises(metric("consensus_duties_failed_total").by("duty"), 0, 10*time.Minute),
		CanCause: []string{"ProposalInvalid", "EligibilitiesLost"},
		Logs:     []string{"layer duty failed"},
		Summary:  "The duty {subject} failed",
		Meaning: "A duty of a layer failed: `proposals` and `hare` cost rewards, `beacon` may cost an epoch, " +
			"`lease` is a layer that was skipped because the lease was outside its trust window.",
		Diagnosis: "Logs of consensus for `layer duty failed` with the reason.",
		Resolution: "Correct what the error names. The duty is retried in the next layer, and this problem " +
			"ends ten minutes after the last failure.",
	},
	EligibilitiesLost,
	{
		Name: "ProposalsLate", Severity: Warning, Window: 10 * time.Minute,
		Check:    rises(metric("consensus_proposals_late_total"), 0, 10*time.Minute),
		CanCause: []string{"ProposalsRefused"},
		Summary:  "Proposals were late",
		Meaning: "Proposals that are published after hare's preround are in no block; their identities get no " +
			"reward for the layer.",
		Diagnosis:  "Dashboard Consensus, delay of proposals; dashboard Identities for the guard's time.",
		Resolution: "Check the load of the machine, and the speed of the disks with the keys and the database.",
	},
	{
		Name: "ProposalInvalid", Severity: Critical, Window: 15 * time.Minute,
		Check:     rises(metric("consensus_proposals_invalid_total"), 0, 15*time.Minute),
		CanCause:  []string{"EligibilitiesLost"},
		Logs:      []string{"local proposal invalid"},
		Summary:   "Proposals of this node failed its own validation",
		Meaning:   "They were not published, since peers would reject them as well; their rewards are lost.",
		Diagnosis: "Logs of consensus for `local proposal invalid`, with the rule.",
		Resolution: "Objects that are missing: see the logs of state and activation. Anything else is a bug: report " +
			"it with the log.",
	},
	{
		Name: "ProposalsRefused", Severity: Critical,
		Check:    exceeds(metric("consensus_proposals_refused_layers"), 2),
		CanCause: []string{"EligibilitiesLost"},
		Summary:  "The network has refused all proposals of this node in {count} layers",
		Meaning: "Hare agreed on the proposals of others, so the identities of this node earn nothing. The protocol " +
			"does not tell a node by which rule its peers refuse a proposal.",
		Diagnosis: "ProposalsLate, if they were late; `beacon adopted` in the log, compared with another node; the " +
			"debug log of a peer, which names the rule.",
		Resolution: "Compare the configuration and the clock with the network's, and check that peers receive " +
			"what this node sends. If all is right, report it with the log.",
	},
	{
		Name: "HareFailed", Severity: Warning, Window: 15 * time.Minute,
		Check:    rises(metric("consensus_hare_layers_total").where("outcome", "failed"), 1, 15*time.Minute),
		CanCause: []string{"EligibilitiesLost"},
		Logs:     []string{"hare failed"},
		Summary:  "Hare failed in {count} layers",
		Meaning: "Hare did not terminate on this node. If it did on others, the block comes with its certificate " +
			"or is decided by the tortoise; otherwise the layer is empty.",
		Diagnosis: "Logs `hare failed`; published and unsigned messages of local identities; their delay compared " +
			"with the round's duration.",
		Resolution: "Check the peers and the delay; in a standalone network, the CPU and the guard.",
	},
	{
		Name: "HareOutputLost", Severity: Critical, Window: 15 * time.Minute,
		Check:    rises(metric("consensus_hare_outputs_total").where("made", "none"), 0, 15*time.Minute),
		CanCause: []string{"EligibilitiesLost"},
		Logs:     []string{"making a block of hare's output failed"},
		Summary:  "No block was generated from hare's output in {count} layers",
		Meaning: "Hare terminated, but this node could not generate the block, so its identities cannot certify " +
			"it.",
		Diagnosis: "Logs `making a block of hare's output failed` with the reason: missing proposals, transactions, " +
			"state.",
		Resolution: "Correct what the error names. The node receives the block and its certificate from the " +
			"network.",
	},
	{
		Name: "WeakProofsAccepted", Severity: Warning,
		Check:   rises(metric("activation_weak_posts_total"), 0, time.Hour),
		Summary: "{count} ATXs claim space that they have not proved",
		Meaning: "Their PoST proofs repeat a label, or name one beyond their data. Such a proof needs only a small " +
			"part of the data, but the rules of this network give it the full weight and the full rewards.",
		Diagnosis: "Logs of activation for `ATX with a weak PoST proof accepted`, with the identity and its units.",
		Resolution: "Agree with all members on a future epoch for `strict-from`, as `docs/security.md` " +
			"describes. Never set it on your node alone, which would leave the network.",
	},
	{
		Name: "NetworkAttacked", Severity: Warning, Window: time.Hour,
		Check:   rises(metric("*_attacks_total").by("attack", "smesher"), 0, time.Hour),
		Summary: "An identity attacks the network with {subject}",
		Meaning: "The identity exploits a flaw of the protocol, to empty layers, to earn more than its share, or to " +
			"fill the disks of nodes. The rules of go-spacemesh allow that, so the node can only report it.",
		Diagnosis: "Logs for `attack on the network detected`. `docs/security.md` describes each attack.",
		Resolution: "Agree with all members on a future epoch for `strict-from`, as `docs/security.md` describes. " +
			"Never set it on your node alone, which would leave the network. Proofs against unknown keys cost " +
			"only bandwidth; block their sender in your firewall.",
	},
	{
		Name: "BootstrapServerFailing", Severity: Warning,
		Check:    exceeds(metric("consensus_bootstrap_failed_polls"), 2),
		CanCause: []string{"NextBeaconMissing", "BeaconMissing"},
		Logs:     []string{"bootstrap update failed; retrying"},
		Summary:  "The last {count} polls of the bootstrap server have failed",
		Meaning: "The server is unreachable, or its documents are invalid. A network without the beacon protocol " +
			"needs it for each epoch, and any other network needs it after an outage.",
		Diagnosis: "Logs of consensus for `bootstrap update failed; retrying`, with the reason.",
		Resolution: "Check `bootstrap-url` and the connection to it, and notify the server's operator before the " +
			"epoch ends. If your network has no such server, set `bootstrap-url` to an empty text.",
	},
	BeaconMissing,
	{
		Name: "NextBeaconMissing", For: 30 * time.Second, Severity: Warning,
		Check: func(m Metrics) Values {
			clock := m.Value(metric("consensus_clock_layer"))
			length := m.Value(metric("consensus_epoch_layers"))
			left := length.minus(clock.with(length, math.Mod))
			ending := left.with(length, func(left, all float64) float64 { return min(all/10, beaconLayers) - left })
			hasProtocol := clock.minus(m.Value(metric("consensus_effective_genesis_layer"))).per(length).above(1)
			unknown := m.Value(metric("consensus_beacon_known").where("epoch", "next")).below(1)
			return unknown.and(ending.above(0)).and(hasProtocol)
		},
		Summary: "The beacon of the next epoch is unknown and the epoch ends soon",
		Meaning: "The beacon protocol of this epoch has not completed. In a network without that protocol, such as " +
			"mainnet, the bootstrap document of the next epoch has not arrived.",
		Diagnosis: "Beacon messages published and not signed; logs `beacon message not published`; whether " +
			"`bootstrap-url` has the document.",
		Resolution: "Check signing and gossip, or the bootstrap server. At the start of the epoch this becomes " +
			"BeaconMissing.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	EligibilitiesLost = &Problem{
		Name: "EligibilitiesLost", Severity: Warning, Partial: true, Window: recentLayersTime,
		Summary: "{count} identities lost eligibilities in the last 16 layers",
		Meaning: "The identities could propose in a layer, and got no reward for it.",
		Diagnosis: "The status names the reason of each loss: `smeshery status`, or the page of the identity. " +
			"`docs/operations/console.md` explains the reasons. For `not signed` see IdentityWithoutLease and " +
			"GuardRefusal, and for `proposing failed` see DutyFailed.",
		Resolution: "Check the clock, the peers and the load of the machine. This problem ends 16 layers " +
			"after the last loss.",
	}
	BeaconMissing = &Problem{
		Name: "BeaconMissing", For: 30 * time.Second, Severity: Critical, Transient: true,
		CanCause:  []string{"BallotsWaiting", "DutyFailed", "NoBlocks"},
		Summary:   "The beacon of this epoch is not known",
		Meaning:   "Without the beacon no identity can propose or vote, so the rest of the epoch is lost.",
		Diagnosis: "Beacon messages on dashboard Consensus; logs of consensus for `beacon protocol failed`.",
		Resolution: "The node learns it from enough ballots of others. If the network has none either, use the " +
			"bootstrap document that the network agreed on.",
	}
)
