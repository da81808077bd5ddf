package gospacemesh_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/testutil/merkletest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// No ATX of go-spacemesh v1.8 is at hand, so this spells out spec 04 §2.6 with another implementation of the tree.
func TestFinalID_FollowsTheSpecification(t *testing.T) {
	post := wire.PostV1{Nonce: 1, Indices: []byte{2}, Pow: 3}
	a := &wire.ActivationTxV2{
		PublishEpoch: 4, PositioningATX: wire.ATXID{5}, Coinbase: wire.Address{6}, VRFNonce: 7,
		Initial: &wire.InitialAtxPartsV2{CommitmentATX: wire.ATXID{8}, Post: post}, PreviousATXs: []wire.ATXID{{9}},
		NiPosts: []wire.NiPostsV2{{Challenge: wire.PoetProofRef{10}, Posts: []wire.SubPostV2{
			{PrevATXIndex: 1, Post: post}, {MarriageIndex: 11, MembershipLeafIndex: 12, Post: post, NumUnits: 13},
		}}},
		Marriages: []wire.MarriageCertificate{{ReferenceAtx: wire.ATXID{14}}}, MarriageATX: &wire.ATXID{15},
	}
	b := func(first byte) []byte { return append([]byte{first}, make([]byte, 31)...) }
	hash := func(raw ...byte) []byte { return new(wire.Sum(raw))[:] }
	tree := func(size int, leaves ...[]byte) []byte {
		return merkletest.Root(merkletest.Blake3, append(leaves, slices.Repeat([][]byte{b(0)}, size-len(leaves))...))
	}
	proof := hash(1<<2, 1<<2, 2, 3<<2)
	posts := tree(256, tree(5, b(0), b(0), b(0), proof, b(0)), tree(5, b(11), b(9), b(12), proof, b(13)))
	id := tree(9, b(4), b(5), b(6), tree(2, b(8), proof), tree(256, b(9)), tree(4, tree(3, hash(0), b(10), posts)),
		b(7), tree(256, hash(slices.Concat(b(14), b(0), b(0))...)), b(15))
	require.True(t, gospacemesh.IsFinal(&history.ATX{ID: wire.ATXID(id), Blob: codec.MustEncode(a)}))
	require.False(t, gospacemesh.IsFinal(&history.ATX{ID: a.ID(), Blob: codec.MustEncode(a)}))
}
