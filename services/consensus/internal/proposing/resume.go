package proposing

import (
	"context"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Resume publishes the local proposals of a layer that an earlier leader has stored. It may have ended before it
// published them, and they cannot be signed again. If it has published them, gossip drops the repeats.
func (b *Builder) Resume(ctx context.Context, layer wire.LayerID) error {
	blobs, err := b.deps.DB.Proposals(ctx, layer)
	if err != nil {
		return err
	}
	local := make(map[wire.NodeID]bool)
	for _, id := range b.deps.Signer.Identities() {
		local[id] = true
	}
	var proposals []*pendingProposal
	for _, raw := range blobs {
		if p := new(wire.Proposal); codec.Decode(raw, p) == nil && local[p.SmesherID] {
			proposals = append(proposals, &pendingProposal{proposal: p, raw: raw})
		}
	}
	if len(proposals) == 0 {
		return nil
	}
	return b.publish(ctx, layer, proposals)
}
