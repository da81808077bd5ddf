package gospacemesh

import (
	"encoding/binary"
	"errors"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrFinal is the reason for which a history of go-spacemesh v1.8 cannot be continued as it is.
var ErrFinal = errors.New("it has version 2 in go-spacemesh v1.8's final format, which Smeshery cannot validate; " +
	"restart the network with smeshery network create --from-checkpoint")

// IsFinal reports whether an ATX has version 2, and is stored under its FinalID. It is false for nil.
func IsFinal(a *history.ATX) bool {
	var m wire.ActivationTxV2
	return a != nil && codec.Decode(a.Blob, &m) == nil && FinalID(&m) == a.ID
}

// FinalID returns the id that go-spacemesh v1.8 gives an ATX (spec 04 §2.6). It only recognizes stored ATXs, and is no
// rule of a node.
func FinalID(a *wire.ActivationTxV2) wire.ATXID {
	// The id is the root of a tree over the fields. Four of its leaves differ from the draft.
	const (
		coinbaseLeaf  = 2
		initialLeaf   = 3
		nipostsLeaf   = 5
		marriagesLeaf = 7
	)
	leaves := a.FieldLeaves()
	leaves[coinbaseLeaf] = leaf(wire.LeftAligned32(a.Coinbase[:]))
	if a.Initial != nil {
		leaves[initialLeaf] = leaf(wire.TreeRoot(a.Initial.CommitmentATX[:], hashed(&a.Initial.Post)))
	}
	subPost := func(s *wire.SubPostV2) []byte {
		var previous wire.ATXID
		if uint64(s.PrevATXIndex) < uint64(len(a.PreviousATXs)) {
			previous = a.PreviousATXs[s.PrevATXIndex]
		}
		return leaf(wire.TreeRoot(wide(s.MarriageIndex), previous[:], wide(s.MembershipLeafIndex), hashed(&s.Post),
			wide(s.NumUnits)))
	}
	leaves[nipostsLeaf] = listRoot(a.NiPosts, wire.MaxNiPosts, func(n *wire.NiPostsV2) []byte {
		return leaf(wire.TreeRoot(hashed(&n.Membership), n.Challenge[:], listRoot(n.Posts, wire.MaxSubPosts, subPost)))
	})
	leaves[marriagesLeaf] = listRoot(a.Marriages, wire.MaxMarriages,
		func(m *wire.MarriageCertificate) []byte { return hashed(m) })
	return wire.ATXID(wire.TreeRoot(leaves[:]...))
}

// listRoot returns the root over a list that zero leaves fill up to its limit.
func listRoot[T any](list []T, limit int, root func(*T) []byte) []byte {
	leaves := make([][]byte, limit)
	zero := make([]byte, 32)
	for i := range leaves {
		leaves[i] = zero
		if i < len(list) {
			leaves[i] = root(&list[i])
		}
	}
	return leaf(wire.TreeRoot(leaves...))
}

func leaf(hash [32]byte) []byte { return hash[:] }

func hashed(v codec.Serializer) []byte { return leaf(wire.Sum(codec.MustEncode(v))) }

func wide[T uint32 | uint64](v T) []byte {
	return leaf(wire.LeftAligned32(binary.LittleEndian.AppendUint64(nil, uint64(v))))
}
