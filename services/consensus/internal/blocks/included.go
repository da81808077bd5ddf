package blocks

import (
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

// inclusionEvents returns events for the local proposals in a block (spec 06 §6.7).
func (w *Worker) inclusionEvents(parts []hare.Accepted) (out []*events.Proposal) {
	local := make(map[wire.NodeID]bool)
	for _, id := range w.deps.Keys.Identities() {
		local[id] = true
	}
	for _, part := range parts {
		if p := part.Proposal; local[p.SmesherID] {
			out = append(out, &events.Proposal{
				Status: events.ProposalIncluded, ID: p.ID(), Node: p.SmesherID,
				Layer: p.Layer, Body: codec.MustEncode(p),
			})
		}
	}
	return out
}
