package monitor

import (
	"fmt"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// forkedPeersDivisor makes a third of the peers a sign of a fork. Peers are free, so that is never more than a warning.
const forkedPeersDivisor = 3

// checkForks returns a problem for each sign that the node and others will never agree on the history.
func (h *nodeHealth) checkForks() (found []triage.Problem) {
	view := &h.peers.Network
	if trusted := view.Consensus.Forked; trusted > 0 {
		found = append(found, *layerProblem(problems.NodeForked, fmt.Sprint(uint32(trusted)), noLayerCount))
	}
	if view.ForkedPeers > 0 && view.ForkedPeers*forkedPeersDivisor >= view.ComparedPeers {
		subject := fmt.Sprintf("the history up to layer %d differs on %d of %s",
			view.ComparedLayer, view.ForkedPeers, english.Plural(int(view.ComparedPeers), "peer", ""))
		found = append(found, *layerProblem(problems.PeersForked, subject, noLayerCount))
	}
	return found
}

// checkTrust returns a problem if the sync waits for a trusted layer that it cannot get; otherwise nil.
func (h *nodeHealth) checkTrust() *triage.Problem {
	consensus := &h.peers.Network.Consensus
	if consensus.TrustError == "" {
		return nil
	}
	found := triage.NewProblem(problems.TrustedLayerMissing, "", consensus.TrustError)
	found.Subject = "Sync is waiting for a trusted layer, but no bootstrap server provides one"
	if consensus.TrustRefuted {
		found.Subject = "Sync is waiting because the bootstrap servers' hash differs from the trusted-layer setting"
		found.Remedy = "Copy the value again from `smeshery status` on a node that you trust, and restart this node. " +
			"If the value is correct, that node and the bootstrap servers are on different forks: ask their operators."
		found.NeedsAction = true
	}
	return &found
}

// trustedLayer returns the value with which another node can join. It is empty if this node's history is in doubt.
func (h *nodeHealth) trustedLayer() string {
	isCredible := h.peers.Synced && len(h.checkForks()) == 0
	if !isCredible || h.chain.verified.Layer == 0 {
		return ""
	}
	return h.chain.verified.String()
}
