package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// RecentLayers is the number of past layers that count for EligibilitiesLost and ConsensusFailing.
const RecentLayers = 16

var dutiesProblems = []*Problem{
	DutyFailed,
	EligibilitiesLost,
	{
		Name: "NetworkAttacked", Severity: Warning, Event: true,
		Code: health.NetworkAttacked,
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
		Code:     health.BeaconAtRisk,
		CanCause: []string{"BeaconMissing"},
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
		Name: "DutyFailed", For: failingDelay, Severity: Warning,
		Code:     health.DutyFailed,
		CanCause: []string{"VotesRefused", "LayersBehind", "ConsensusFailing", "FinalityDelayed", "EligibilitiesLost"},
		Summary:  "The {subject} duty keeps failing",
		Meaning: "A duty has failed in several layers in a row. `proposals`, `hare` and `block` cost rewards, and " +
			"`beacon` may cost an epoch. `lease` means that layers were skipped because the lease was not renewed.",
		Diagnosis:  failingDiagnosis,
		Resolution: failingResolution,
	}
	EligibilitiesLost = &Problem{
		Name: "EligibilitiesLost", Severity: Warning, Partial: true, Event: true,
		Summary:   "{count} {identity|identities} lost eligibilities in the last 16 layers",
		Meaning:   "The identities were eligible to propose in a layer but received no reward for it.",
		Diagnosis: "`smeshery status` and the identity's console page show the reason for each loss.",
		Resolution: "These rewards cannot be recovered. `docs/troubleshooting.md` explains each reason. This " +
			"problem clears 16 layers after the last loss.",
	}
	BeaconMissing = &Problem{
		Name: "BeaconMissing", For: 30 * time.Second, Severity: Critical, Transient: true,
		Code:     health.BeaconMissing,
		CanCause: []string{"DutyFailed", "LayersBehind"},
		Meaning:  "Without the beacon no identity can propose or vote, so the rest of the epoch is lost.",
		Diagnosis: "Check the epoch's row in `consensus.beacons`, and search the consensus log for " +
			"`running the beacon protocol failed` and `beacon adopted`.",
		Resolution: "The node learns the beacon once it has enough ballots from other nodes. If the network has no " +
			"beacon either, use the bootstrap document that the network agreed on. If ballots are still waiting " +
			"although the beacon is stored, restart consensus.",
	}
)
