package smeshing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// localATX is an encoded ATX of the identity. Blob lacks the signature until signATX adds it; the ID stays the same.
type localATX struct {
	Publish wire.EpochID `json:"publish_epoch"`
	ID      wire.ATXID   `json:"id"`
	Blob    []byte       `json:"blob"`
}

// assemble builds the unsigned ATX in the version of its epoch. The same progress always gives the same bytes.
func (w *worker) assemble(ctx context.Context, challenge *challenge, proof *nipost) (*localATX, error) {
	if w.cfg.Network.ATXVersionAt(challenge.Publish) == atx.Version1 {
		return w.assembleV1(ctx, challenge, proof)
	}
	return w.assembleV2(challenge, proof), nil
}

// assembleV1 builds an ATX of version 1. It states the VRF nonce only if it is the first ATX, or the nonce has changed.
func (w *worker) assembleV1(ctx context.Context, challenge *challenge, proof *nipost) (*localATX, error) {
	v1 := &wire.ActivationTxV1{SmesherID: w.id}
	v1.NIPostChallengeV1 = challenge.v1()
	v1.Coinbase = proof.Coinbase
	v1.NumUnits = proof.Units
	v1.NIPost = &wire.NIPostV1{
		Membership:   challenge.Membership,
		Post:         &proof.Post,
		PostMetadata: &wire.PostMetadataV1{Challenge: challenge.Ref[:], LabelsPerUnit: proof.LabelsPerUnit},
	}
	if challenge.Previous == nil {
		v1.NodeID = &w.id
		v1.VRFNonce = &proof.VRFNonce
	} else {
		previousNonce, err := w.store.previousVRFNonce(ctx, *challenge.Previous)
		if err != nil {
			return nil, err
		}
		if previousNonce != proof.VRFNonce {
			v1.VRFNonce = &proof.VRFNonce
		}
	}
	return &localATX{Publish: challenge.Publish, ID: v1.ID(), Blob: codec.MustEncode(v1)}, nil
}

func (s *progressStore) previousVRFNonce(ctx context.Context, previous wire.ATXID) (uint64, error) {
	nonce, found, err := store.Query[uint64](ctx, s.deps.DB, statement("vrf_nonce"), previous).Find()
	if err != nil {
		return 0, fmt.Errorf("read VRF nonce of previous ATX: %w", err)
	}
	if !found {
		return 0, fmt.Errorf("%w: %v", errLastATXMissing, previous)
	}
	return nonce, nil
}

// assembleV2 builds an ATX of version 2, with the proof of this identity alone.
func (w *worker) assembleV2(challenge *challenge, proof *nipost) *localATX {
	subPost := wire.SubPostV2{
		MembershipLeafIndex: challenge.Membership.LeafIndex,
		Post:                proof.Post,
		NumUnits:            proof.Units,
	}
	v2 := &wire.ActivationTxV2{
		SmesherID:      w.id,
		PublishEpoch:   challenge.Publish,
		PositioningATX: challenge.Positioning,
		Coinbase:       proof.Coinbase,
		VRFNonce:       proof.VRFNonce,
		NiPosts:        []wire.NiPostsV2{{Challenge: *challenge.Ref, Posts: []wire.SubPostV2{subPost}}},
	}
	v2.NiPosts[0].Membership.Nodes = challenge.Membership.Nodes
	if challenge.Previous == nil {
		v2.Initial = &wire.InitialAtxPartsV2{CommitmentATX: *challenge.Commitment, Post: *challenge.Initial}
	} else {
		v2.PreviousATXs = []wire.ATXID{*challenge.Previous}
	}
	return &localATX{Publish: challenge.Publish, ID: v2.ID(), Blob: codec.MustEncode(v2)}
}
