package poet

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func arrays[T ~[32]byte](list []vectors.Hex) (out []T) {
	for _, value := range list {
		out = append(out, T(value.Array32()))
	}
	return out
}

// The node has two trees: one for leaves of any length, and one with proofs for leaves of 32 bytes.
func TestMerkle_Vectors(t *testing.T) {
	type proof struct {
		Indices []uint64
		Nodes   []vectors.Hex
	}
	type merkleCase struct {
		proof
		Kind, Error string
		Leaves      []vectors.Hex
		Root        vectors.Hex
		Proofs      []proof
		Valid       bool
	}
	vectors.Run(t, "crypto/merkle", func(t *testing.T, c merkleCase) {
		root := wire.LeftAligned32(c.Root)
		if c.Kind == "validate" {
			err := VerifyMembership(root, arrays[Node](c.Leaves), c.Indices, arrays[wire.Hash32](c.Nodes))
			require.Equal(t, c.Valid, err == nil, "%v", err)
			require.Equal(t, c.Error != "", validation.RuleOf[Rule](err) == RuleMembershipShape, "%v", err)
			return
		}
		require.Equal(t, "root", c.Kind)
		var leaves [][]byte
		for _, leaf := range c.Leaves {
			leaves = append(leaves, leaf)
		}
		require.EqualValues(t, root, wire.TreeRoot(leaves...))
		if slices.ContainsFunc(leaves, func(leaf []byte) bool { return len(leaf) != len(root) }) {
			return
		}
		tree := NewMembershipTree(arrays[Node](c.Leaves))
		got, _ := tree.Root()
		require.EqualValues(t, root, got)
		for _, p := range c.Proofs {
			nodes, err := tree.Prove(p.Indices...)
			require.NoError(t, err)
			require.Equal(t, arrays[wire.Hash32](p.Nodes), nodes)
		}
	})
}
