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
			symptom("An identity is attacking the network with {subject}",
				rises(metric("*_attacks_total").by("attack", "smesher"), 0, time.Hour)),
			symptom("{count} {ATX claims|ATXs claim} unproven space",
				rises(metric("activation_weak_posts_total"), 0, time.Hour)),
		),
		Meaning: "The identity exploits a protocol flaw to empty layers, earn more than its share, or fill other " +
			"nodes' disks. go-spacemesh's rules allow this, so the node can only report it.",
		Diagnosis: "Search the logs for `attack on the network detected` and `ATX with a weak PoST proof accepted`. " +
			"`docs/security.md` describes each attack.",
		Resolution: "Agree with all members on an epoch for switching to the strict rules, as described in " +
			"`docs/operations/networks.md`. Never switch your node alone, because it would leave the network. Proofs " +
			"against unknown keys cost only bandwidth; block their sender in your firewall.",
	},
	BeaconAtRisk,
	BeaconMissing,
}

// Problems that the gateway finds, or refers to.
var (
	BeaconAtRisk = &Problem{
		Name: "BeaconAtRisk", For: 30 * time.Second, Severity: Warning,
		Check: anyOf(
			symptom("The last {count} {poll|polls} of the bootstrap server failed",
				exceeds(metric("consensus_bootstrap_failed_polls"), 2)),
			symptom("The epoch ends soon, and the next epoch's beacon is unknown",
				lateBeacon),
			symptom("The bootstrap server has published a fallback: {subject}",
				rises(metric("bootstrap_published_total").by("document").where("reason", "fallback"), 0, time.Hour)),
		),
		CanCause: []string{"BeaconMissing"},
		Logs:     []string{"bootstrap update failed; retrying"},
		Meaning: "An epoch's beacon comes from the beacon protocol or from the bootstrap server, and one of them has " +
			"failed. Mainnet and networks with the strict rules use only the server. An epoch without a beacon has " +
			"no rewards.",
		Diagnosis: "Search the consensus log for `bootstrap update failed; retrying` and `publishing votes or " +
			"proposals failed`.",
		Resolution: "Before the epoch ends, make sure that nodes can fetch its document from `bootstrap-url`, or " +
			"notify that server's operator. If your network has no bootstrap server, set `bootstrap-url` to an empty " +
			"string.",
	}
	DutyFailed = &Problem{
		Name: "DutyFailed", Severity: Warning, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("The {subject} duty failed",
				rises(metric("consensus_duties_failed_total").by("duty"), 0, 10*time.Minute)),
			symptom("No block was generated from hare's output in {count} {layer|layers}",
				rises(metric("consensus_hare_outputs_total").where("made", "none"), 0, 15*time.Minute)),
		),
		CanCause: []string{"VotesRefused", "EligibilitiesLost"},
		Logs:     []string{"layer duty failed", "making a block of hare's output failed"},
		Meaning: "A layer duty failed. `proposals` and `hare` cost rewards, and `beacon` may cost an epoch. `lease` " +
			"means that a layer was skipped because the lease was outside its trust window.",
		Diagnosis: "The consensus log has the reason.",
		Resolution: "Fix the reported error. The duty is retried in the next layer, and this problem clears within " +
			"15 minutes of the last failure.",
	}
	EligibilitiesLost = &Problem{
		Name: "EligibilitiesLost", Severity: Warning, Partial: true, Window: recentLayersTime,
		Summary:   "{count} {identity|identities} lost eligibilities in the last 16 layers",
		Meaning:   "The identities were eligible to propose in a layer but received no reward for it.",
		Diagnosis: "`smeshery status` and the identity's console page show the reason for each loss.",
		Resolution: "These rewards cannot be recovered. `docs/troubleshooting.md` explains each reason. This " +
			"problem clears 16 layers after the last loss.",
	}
	BeaconMissing = &Problem{
		Name: "BeaconMissing", For: 30 * time.Second, Severity: Critical, Transient: true,
		Check: symptom("Ballots have been waiting for a beacon for {count} {layer|layers}",
			exceeds(metric("consensus_ballots_waiting_layers"), 8)),
		CanCause: []string{"DutyFailed", "LayersBehind"},
		Meaning:  "Without the beacon no identity can propose or vote, so the rest of the epoch is lost.",
		Diagnosis: "Check the epoch's row in `consensus.beacons`, and search the consensus log for `beacon protocol " +
			"failed` and `beacon adopted`.",
		Resolution: "The node learns the beacon once it has enough ballots from other nodes. If the network has no " +
			"beacon either, use the bootstrap document that the network agreed on. If ballots are still waiting " +
			"although the beacon is stored, restart consensus.",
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
