package poet

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"math/big"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zeebo/blake3"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// plainProof computes the root of a Merkle proof exactly as spec 03 §6.2 describes.
type plainProof struct {
	indices       []uint64
	leaves, nodes [][]byte
	hash          func(l, r []byte) []byte
}

type position struct {
	height int
	index  uint64
}

func (p position) sibling() position { return position{p.height, p.index ^ 1} }
func (p position) parent() position  { return position{p.height + 1, p.index >> 1} }
func (p position) above(leaf uint64) bool {
	return new(big.Int).Rsh(new(big.Int).SetUint64(leaf), uint(p.height)).Cmp(new(big.Int).SetUint64(p.index)) == 0
}

// calc returns the value and, for every leaf below it, the left siblings of its path.
func (p *plainProof) calc(stop int) (value []byte, snaps [][][]byte) {
	at := position{0, p.indices[0]}
	value = p.leaves[0]
	p.indices, p.leaves = p.indices[1:], p.leaves[1:]
	snaps = [][][]byte{nil}
	for at.height != stop {
		var sibling []byte
		var sub [][][]byte
		if len(p.indices) > 0 && at.sibling().above(p.indices[0]) {
			sibling, sub = p.calc(at.height)
		} else if len(p.nodes) == 0 {
			break
		} else {
			sibling, p.nodes = p.nodes[0], p.nodes[1:]
		}
		if at.index%2 == 1 {
			for i := range snaps {
				snaps[i] = append(snaps[i], sibling)
			}
			value = p.hash(sibling, value)
		} else {
			for i := range sub {
				sub[i] = append(sub[i], value)
			}
			snaps = append(snaps, sub...)
			value = p.hash(value, sibling)
		}
		at = at.parent()
	}
	return value, snaps
}

func plainRule(statement []byte, proof *wire.PoetProof, count int) Rule {
	if len(proof.ProvenLeaves) != count {
		return RuleLeafCount
	}
	if proof.LeafCount < uint64(count) {
		return RuleIndexCount
	}
	chosen := make(map[uint64]bool)
	for c := uint32(0); len(chosen) < count; c++ {
		sum := sha256.Sum256(binary.BigEndian.AppendUint32(bytes.Clone(proof.Root), c))
		chosen[binary.BigEndian.Uint64(sum[:])%proof.LeafCount] = true
	}
	var indices []uint64
	for index := range chosen {
		indices = append(indices, index)
	}
	slices.Sort(indices)
	tree := plainProof{indices, proof.ProvenLeaves, proof.ProofNodes, func(l, r []byte) []byte {
		sum := sha256.Sum256(slices.Concat(statement, l, r))
		return sum[:]
	}}
	root, snaps := tree.calc(-1)
	if !bytes.Equal(root, proof.Root) || len(snaps) != count {
		return RuleMerkleRoot
	}
	for i, siblings := range snaps {
		label := sha256.Sum256(slices.Concat(statement, binary.BigEndian.AppendUint64(nil, indices[i]),
			slices.Concat(siblings...)))
		for range 399 {
			label = sha256.Sum256(label[:])
		}
		if !bytes.Equal(label[:], proof.ProvenLeaves[i]) {
			return RuleLabel
		}
	}
	return ""
}

// spoilList changes, drops, duplicates or swaps elements.
func spoilList(t *rapid.T, list [][]byte) [][]byte {
	list = slices.Clone(list)
	if len(list) == 0 {
		return [][]byte{make([]byte, 32)}
	}
	i, j := rapid.IntRange(0, len(list)-1).Draw(t, "i"), rapid.IntRange(0, len(list)-1).Draw(t, "j")
	switch rapid.IntRange(0, 4).Draw(t, "change") {
	case 0:
		list[i] = slices.Concat(list[i][:31], []byte{list[i][31] ^ 1})
	case 1:
		list = slices.Delete(list, i, i+1)
	case 2:
		list = slices.Insert(list, i, list[j])
	case 3:
		list[i], list[j] = list[j], list[i]
	case 4:
		list[i] = list[i][:31]
	}
	return list
}

// TestVerifyProof_MatchesPlain corrupts proofs of few leaves, where wrong counts may
// pass.
func TestVerifyProof_MatchesPlain(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		statement := rapid.SliceOfN(rapid.Byte(), 0, 40).Draw(t, "statement")
		leaves := rapid.Uint64Range(1, 40).Draw(t, "leaves")
		count := rapid.IntRange(1, int(min(leaves, 6))).Draw(t, "count")
		proof := proofOf(t, statement, leaves, 2, count)
		switch rapid.IntRange(0, 4).Draw(t, "spoiled") {
		case 0:
			proof.ProvenLeaves = spoilList(t, proof.ProvenLeaves)
		case 1:
			proof.ProofNodes = spoilList(t, proof.ProofNodes)
		case 2:
			proof.LeafCount = rapid.Uint64Range(0, 3*leaves).Draw(t, "other leaves")
		case 3:
			statement = append(bytes.Clone(statement), 0)
		}
		err := VerifyProof(statement, &proof, count)
		require.Equal(t, plainRule(statement, &proof, count), validation.RuleOf[Rule](err), "%v", err)
	})
}

// TestVerifyMembership_MatchesPlain uses arbitrary indices, also far outside the
// tree: which of them pass is consensus (spec 03 §5).
func TestVerifyMembership_MatchesPlain(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		members := make([]Node, rapid.IntRange(1, 12).Draw(t, "members"))
		for i := range members {
			members[i] = Node{byte(i)}
		}
		tree := NewMembershipTree(members)
		root, _ := tree.Root()
		var indices []uint64
		for i := range members {
			if rapid.IntRange(0, 2).Draw(t, "chosen") == 0 {
				indices = append(indices, uint64(i))
			}
		}
		nodes, err := tree.Prove(indices...)
		require.NoError(t, err)
		leaves := make([]Node, len(indices))
		for i, index := range indices {
			leaves[i] = members[index]
		}
		for i := range indices {
			indices[i] += rapid.SampledFrom([]uint64{0, 0, 0, 1, 2, 16, 1 << 40, 1 << 63}).Draw(t, "offset")
		}
		nodes = nodes[:len(nodes)-rapid.IntRange(0, min(1, len(nodes))).Draw(t, "dropped")]
		if rapid.IntRange(0, 3).Draw(t, "of a root below") == 0 && len(leaves) > 0 {
			root = leaves[0] // the result if there are no nodes
			nodes = nil
		}
		want := RuleMembershipShape
		if len(indices) > 0 && slices.IsSorted(indices) && len(slices.Compact(slices.Clone(indices))) == len(indices) {
			want = plainMembership(root, leaves, indices, nodes)
		}
		require.Equal(t, want, validation.RuleOf[Rule](VerifyMembership(root, leaves, indices, nodes)))
	})
}

func plainMembership(root Node, leaves []Node, indices []uint64, nodes []wire.Hash32) Rule {
	proof := plainProof{indices: indices, hash: func(l, r []byte) []byte {
		sum := blake3.Sum256(slices.Concat([]byte{1}, l, r))
		return sum[:]
	}}
	for i := range leaves {
		proof.leaves = append(proof.leaves, leaves[i][:])
	}
	for i := range nodes {
		proof.nodes = append(proof.nodes, nodes[i][:])
	}
	if got, _ := proof.calc(-1); !bytes.Equal(got, root[:]) {
		return RuleMembershipRoot
	}
	return ""
}
