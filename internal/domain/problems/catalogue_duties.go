package problems

import (
	"math"
	"time"
)

// RecentLayers is the number of past layers that count for EligibilitiesLost and ConsensusFailing.
const RecentLayers = 16

// The times of mainnet, which bound those of other networks well enough for the Window and the Latency of a problem.
const (
	mainnetLayer     = 5 * time.Minute
	recentLayersTime = RecentLayers * mainnetLayer
	mainnetEpoch     = 14 * 24 * time.Hour
)

// beaconLayers is how many layers before an epoch its beacon is expected. A bootstrap document cannot come much
// earlier, because it also has the active set.
const beaconLayers = 12

var dutiesProblems = []*Problem{
	DutyFailed,
	EligibilitiesLost,
	{
		Name: "NetworkAttacked", Severity: Warning, Window: time.Hour,
		Check: anyOf(
			symptom("An identity attacks the network with {subject}",
				rises(metric("*_attacks_total").by("attack", "smesher"), 0, time.Hour)),
			symptom("{count} ATXs claim space that they have not proved",
				rises(metric("activation_weak_posts_total"), 0, time.Hour)),
		),
		Meaning: "The identity exploits a flaw of the protocol, to empty layers, to earn more than its share, or to " +
			"fill the disks of nodes. The rules of go-spacemesh allow that, so the node can only report it.",
		Diagnosis: "Logs for `attack on the network detected` and `ATX with a weak PoST proof accepted`. " +
			"`docs/security.md` describes each attack.",
		Resolution: "Agree with all members on an epoch for the strict rules, as `docs/security.md` describes. " +
			"Never switch on your node alone, which would leave the network. Proofs against unknown keys cost " +
			"only bandwidth; block their sender in your firewall.",
	},
	BeaconAtRisk,
	BeaconMissing,
}

// Problems that the gateway finds, or refers to.
var (
	BeaconAtRisk = &Problem{
		Name: "BeaconAtRisk", For: 30 * time.Second, Severity: Warning,
		Check: anyOf(
			symptom("{count} successive polls of the bootstrap server have failed",
				exceeds(metric("consensus_bootstrap_failed_polls"), 2)),
			symptom("The beacon of the next epoch is unknown and the epoch ends soon",
				lateBeacon),
			symptom("The bootstrap server has published a fallback: {subject}",
				rises(metric("bootstrap_published_total").by("document").where("reason", "fallback"), 0, time.Hour)),
		),
		CanCause: []string{"BeaconMissing"},
		Logs:     []string{"bootstrap update failed; retrying"},
		Meaning: "The beacon of an epoch comes from the beacon protocol or from the bootstrap server, and one of " +
			"them has failed. Mainnet and networks with the strict rules have only the server. An epoch without a " +
			"beacon has no rewards.",
		Diagnosis: "Logs of consensus for `bootstrap update failed; retrying` and `beacon message not published`.",
		Resolution: "Make sure before the epoch ends that nodes get its document from `bootstrap-url`, or notify " +
			"that server's operator. If your network has no such server, set `bootstrap-url` to an empty text.",
	}
	DutyFailed = &Problem{
		Name: "DutyFailed", Severity: Warning, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("The duty {subject} failed",
				rises(metric("consensus_duties_failed_total").by("duty"), 0, 10*time.Minute)),
			symptom("No block was generated from hare's output in {count} layers",
				rises(metric("consensus_hare_outputs_total").where("made", "none"), 0, 15*time.Minute)),
		),
		CanCause: []string{"VotesRefused", "EligibilitiesLost"},
		Logs:     []string{"layer duty failed", "making a block of hare's output failed"},
		Meaning: "A duty of a layer failed: `proposals` and `hare` cost rewards, `beacon` may cost an epoch, " +
			"`lease` is a layer that was skipped because the lease was outside its trust window.",
		Diagnosis: "The log of consensus has the reason.",
		Resolution: "Correct what the error names. The duty is retried in the next layer, and this problem ends at " +
			"most 15 minutes after the last failure.",
	}
	EligibilitiesLost = &Problem{
		Name: "EligibilitiesLost", Severity: Warning, Partial: true, Window: recentLayersTime,
		Summary:   "{count} identities lost eligibilities in the last 16 layers",
		Meaning:   "The identities could propose in a layer, and got no reward for it.",
		Diagnosis: "The status names the reason of each loss: `smeshery status`, or the page of the identity.",
		Resolution: "These rewards cannot be saved. `docs/operations/console.md` explains the reason of each loss. " +
			"This problem ends 16 layers after the last one.",
	}
	BeaconMissing = &Problem{
		Name: "BeaconMissing", For: 30 * time.Second, Severity: Critical, Transient: true,
		Check: symptom("Ballots have waited for a beacon for {count} layers",
			exceeds(metric("consensus_ballots_waiting_layers"), 8)),
		CanCause: []string{"DutyFailed", "LayersBehind"},
		Meaning:  "Without the beacon no identity can propose or vote, so the rest of the epoch is lost.",
		Diagnosis: "The epoch's row in `consensus.beacons`; logs of consensus for `beacon protocol failed` and " +
			"`beacon adopted`.",
		Resolution: "The node learns it from enough ballots of others. If the network has none either, use the " +
			"bootstrap document that the network agreed on. If ballots wait although the beacon is stored, restart " +
			"consensus.",
	}
)

func lateBeacon(m Metrics) Values {
	clock := m.Value(metric("consensus_clock_layer"))
	length := m.Value(metric("consensus_epoch_layers"))
	left := length.minus(clock.with(length, math.Mod))
	ending := left.with(length, func(left, all float64) float64 { return min(all/10, beaconLayers) - left })
	hasProtocol := clock.minus(m.Value(metric("consensus_effective_genesis_layer"))).per(length).above(1)
	unknown := m.Value(metric("consensus_beacon_known").where("epoch", "next")).below(1)
	return unknown.and(ending.above(0)).and(hasProtocol)
}
