package monitor

import (
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// checkRules returns a problem if this node will not follow a switch of the rules, or has not followed it. What peers
// claim comes after what the node's own file says, so that no peer can hide that.
func (h *nodeHealth) checkRules(params *network.Params) []triage.Problem {
	found := triage.NewProblem(problems.UpgradeNeeded, "", "")
	unknown, hasUnknownVersion := params.RuleVersions.FirstAbove(network.LatestRules)
	switch {
	case hasUnknownVersion:
		found.Subject = h.describeUnknownVersion(params, unknown)
		found.Remedy = "Upgrade Smeshery to a release that supports this version. Otherwise the node stops in the " +
			"last layer before the switch. It loses no data and continues after the upgrade."
	case h.gossipReplied() && h.peers.LackedVersion > 0:
		found.Subject = h.describeLackedSwitch(params)
		found.Page = "/peers"
	default:
		return nil
	}
	return []triage.Problem{found}
}

func (h *nodeHealth) describeUnknownVersion(params *network.Params, unknown network.RuleSwitch) string {
	if params.Epoch(h.layers.Current) >= unknown.Epoch {
		return fmt.Sprintf("Upgrade now: this release does not support rule version %d, in effect since epoch %d",
			unknown.Version, unknown.Epoch)
	}
	return fmt.Sprintf("Upgrade before epoch %d: this release does not support rule version %d", unknown.Epoch,
		unknown.Version)
}

func (h *nodeHealth) describeLackedSwitch(params *network.Params) string {
	version := h.peers.LackedVersion
	epoch := h.peers.LackedEpoch
	current := params.Epoch(h.layers.Current)
	// A node refuses to change the rules of the next epoch, because it may have ATXs of that epoch.
	deadline := epoch - 1
	action := "Update the network config"
	if version > uint32(network.LatestRules) {
		action = "Upgrade and update the network config"
	}
	switch {
	case current >= epoch:
		return fmt.Sprintf("If its peers are right, this node has missed a rule switch: their rules have differed "+
			"since epoch %d (version %d)", epoch, version)
	case current >= deadline:
		return fmt.Sprintf("If its peers are right, this node will miss a rule switch: their rules differ from epoch "+
			"%d on (version %d)", epoch, version)
	default:
		return fmt.Sprintf("%s before epoch %d: peers announce different rules from epoch %d on (version %d)", action,
			deadline, epoch, version)
	}
}
