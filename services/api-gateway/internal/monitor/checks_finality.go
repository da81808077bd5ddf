package monitor

import (
	"fmt"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// silentWeight returns nil unless finality waits.
func (h *nodeHealth) silentWeight() *pb.SilentWeight {
	if h.layers.SilentSince == 0 {
		return nil
	}
	return &pb.SilentWeight{SinceLayer: uint32(h.layers.SilentSince), Share: h.layers.SilentShare}
}

// checkFinality returns a problem while finality waits. A node that is not synced may only lack the ballots.
func (h *nodeHealth) checkFinality() []triage.Problem {
	silent := h.silentWeight()
	if silent == nil || !h.peers.Synced {
		return nil
	}
	subject := fmt.Sprintf("No layer after %d is final, because %s", h.layers.Final, silent.Text())
	return []triage.Problem{*layerProblem(problems.WeightSilent, subject, noLayerCount)}
}
