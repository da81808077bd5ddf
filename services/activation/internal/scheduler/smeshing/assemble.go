package smeshing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// localATX is an ATX of the identity. Blob lacks the signature until the ATX is released.
type localATX struct {
	Publish wire.EpochID `json:"publish_epoch"`
	ID      wire.ATXID   `json:"id"`
	Blob    []byte       `json:"blob"`
}

// pending returns the ATX that waits for its release in the identity's rows, or nil.
func (w *worker) pending(ctx context.Context, rows *rows) (*localATX, error) {
	switch c := rows.challenge; {
	case c != nil && c.Withheld != nil:
		m, err := atx.Decode(c.Withheld, w.cfg.Network.ATXVersions)
		if err != nil {
			return nil, fmt.Errorf("%w: previous ATX: %w", errPermanent, err)
		}
		return &localATX{m.PublishEpoch(), m.ID, c.Withheld}, nil
	case rows.nipost != nil:
		return w.assemble(ctx, c, rows.nipost)
	}
	return nil, nil
}

// assemble returns the same bytes for the same rows.
func (w *worker) assemble(ctx context.Context, c *challenge, n *nipost) (*localATX, error) {
	if w.cfg.Network.ATXVersionAt(c.Publish) == atx.Version1 {
		return w.assembleV1(ctx, c, n)
	}
	a := w.v2(c, n)
	return &localATX{c.Publish, a.ID(), codec.MustEncode(a)}, nil
}

func (w *worker) assembleV1(ctx context.Context, c *challenge, n *nipost) (*localATX, error) {
	a := &wire.ActivationTxV1{SmesherID: w.id}
	a.NIPostChallengeV1 = c.v1()
	a.Coinbase = n.Coinbase
	a.NumUnits = n.Units
	a.NIPost = &wire.NIPostV1{
		Membership: c.Membership, Post: &n.Post,
		PostMetadata: &wire.PostMetadataV1{Challenge: c.Ref[:], LabelsPerUnit: n.LabelsPerUnit},
	}
	if c.Previous == nil {
		a.NodeID = &w.id
		a.VRFNonce = &n.VRFNonce
	} else {
		nonce, err := store.Query[uint64](ctx, w.deps.DB, statement("vrf_nonce"), c.Previous).One()
		if store.NotFound(err) {
			return nil, fmt.Errorf("%w: %v", errAwaited, *c.Previous)
		} else if err != nil {
			return nil, fmt.Errorf("read VRF nonce of previous ATX: %w", err)
		}
		if nonce != n.VRFNonce {
			a.VRFNonce = &n.VRFNonce
		}
	}
	return &localATX{c.Publish, a.ID(), codec.MustEncode(a)}, nil
}

func (w *worker) v2(c *challenge, n *nipost) *wire.ActivationTxV2 {
	a := &wire.ActivationTxV2{
		PublishEpoch: c.Publish, PositioningATX: c.Positioning, Coinbase: n.Coinbase,
		VRFNonce: n.VRFNonce, SmesherID: w.id,
		NiPosts: []wire.NiPostsV2{{
			Challenge: *c.Ref,
			Posts:     []wire.SubPostV2{{MembershipLeafIndex: c.Membership.LeafIndex, Post: n.Post, NumUnits: n.Units}},
		}},
	}
	a.NiPosts[0].Membership.Nodes = c.Membership.Nodes
	if c.Previous != nil {
		a.PreviousATXs = []wire.ATXID{*c.Previous}
	} else {
		a.Initial = &wire.InitialAtxPartsV2{CommitmentATX: *c.Commitment, Post: *c.Initial}
	}
	return a
}
