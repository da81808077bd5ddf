package intake

import (
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// overlay is what the ATXs of a batch add to the tables, each list in the order of the batch. It
// has no marriages: a batch ends after one.
type overlay struct {
	atxs        map[wire.ATXID]*atx.Effects
	signers     map[wire.NodeID][]*atx.Effects
	posts       map[wire.NodeID][]addedPost
	commitments map[wire.NodeID]datedATX
	malicious   map[wire.NodeID]struct{}
	merged      map[db.ATXEpoch]wire.ATXID
}

type addedPost struct {
	datedATX
	previous wire.ATXID
}

func (o *overlay) reset() {
	*o = overlay{
		atxs:        make(map[wire.ATXID]*atx.Effects),
		signers:     make(map[wire.NodeID][]*atx.Effects),
		posts:       make(map[wire.NodeID][]addedPost),
		commitments: make(map[wire.NodeID]datedATX),
		malicious:   make(map[wire.NodeID]struct{}),
		merged:      make(map[db.ATXEpoch]wire.ATXID),
	}
}

// apply adds the effects of a validated ATX, so that the later ATXs of the batch see them. An identity keeps its newest
// commitment, and a marriage keeps its first merged ATX of each epoch.
func (o *overlay) apply(effects *atx.Effects) {
	if effects == nil {
		return
	}
	if effects.Proof != nil {
		o.malicious[effects.Proof.NodeID] = struct{}{}
	}
	row := effects.Row
	if row == nil {
		return
	}
	o.atxs[row.ID] = effects
	o.signers[row.NodeID] = append(o.signers[row.NodeID], effects)
	added := datedATX{row.ID, row.PublishEpoch}
	for i := range effects.Posts {
		p := &effects.Posts[i]
		o.posts[p.NodeID] = append(o.posts[p.NodeID], addedPost{added, p.Previous})
	}
	if row.Commitment != nil {
		if newest, ok := o.commitments[row.NodeID]; !ok || row.PublishEpoch >= newest.publish {
			o.commitments[row.NodeID] = datedATX{*row.Commitment, row.PublishEpoch}
		}
	}
	if row.MarriageATX != nil {
		key := db.ATXEpoch{ATX: *row.MarriageATX, Epoch: row.PublishEpoch}
		if _, ok := o.merged[key]; !ok {
			o.merged[key] = row.ID
		}
	}
}
