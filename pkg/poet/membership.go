package poet

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// MembershipTree is the tree over a round's challenges (spec 03 §5). It is built once
// and can create any number of proofs.
type MembershipTree struct {
	layers [][]Node
	right  *edge
	parked forest
}

// NewMembershipTree builds the tree over challenges ordered by registrant.
func NewMembershipTree(members []Node) *MembershipTree {
	t := &MembershipTree{parked: forest{join: joinMembers}}
	for i := range members {
		for layer := range t.parked.add(&members[i]) + 1 {
			if layer == len(t.layers) {
				t.layers = append(t.layers, make([]Node, 0, len(members)>>layer))
			}
			t.layers[layer] = append(t.layers[layer], t.parked.completed[layer])
		}
	}
	t.right = t.parked.edge()
	return t
}

func joinMembers(dst, left, right *Node) { *dst = MembershipNode(*left, *right) }

// Root returns the statement of the round. ok is false without members; a node then
// uses the zero statement (spec 03 §4).
func (t *MembershipTree) Root() (root Node, ok bool) { return t.parked.root() }

// Members returns the number of challenges in the tree.
func (t *MembershipTree) Members() uint64 { return t.parked.leaves }

// Prove returns the common proof of some members, given by ascending distinct indices.
// It fails if an index is out of range.
func (t *MembershipTree) Prove(indices ...uint64) ([]wire.Hash32, error) {
	for i, index := range indices {
		outOfOrder := i > 0 && indices[i-1] >= index
		if index >= t.Members() || outOfOrder {
			return nil, fmt.Errorf("membership proof of index %d of %d members", index, t.Members())
		}
	}
	var nodes []wire.Hash32
	walkSiblings(indices, t.right.height, func(layer int, index uint64) {
		nodes = append(nodes, wire.Hash32(t.value(layer, index)))
	})
	return nodes, nil
}

func (t *MembershipTree) value(layer int, index uint64) Node {
	switch {
	case layer < len(t.layers) && index < uint64(len(t.layers[layer])):
		return t.layers[layer][index]
	case t.right.exists[layer] && index == t.parked.leaves>>layer:
		return t.right.partial[layer]
	default:
		return Node{}
	}
}

// VerifyMembership checks that challenges are the members with these indices in a
// round's statement (spec 03 §5). Index bits above the tree are ignored, and so are
// leaves that remain after the last node: both are consensus. Errors are RuleErrors.
func VerifyMembership(statement Node, challenges []Node, indices []uint64, nodes []wire.Hash32) error {
	if err := checkIndices(indices, len(challenges)); err != nil {
		return err
	}
	proof := rebuild[Node]{
		indices: indices,
		leaves:  challenges,
		nodes:   make([]Node, len(nodes)),
		join:    MembershipNode,
	}
	for i, node := range nodes {
		proof.nodes[i] = Node(node)
	}
	if proof.root() != statement {
		return RuleMembershipRoot.Broken()
	}
	return nil
}

func checkIndices(indices []uint64, leaves int) error {
	if len(indices) != leaves {
		return RuleMembershipShape.because("%d leaves, %d indices", leaves, len(indices))
	}
	if leaves == 0 {
		return RuleMembershipShape.because("no leaves")
	}
	for i := 1; i < len(indices); i++ {
		if indices[i-1] >= indices[i] {
			return RuleMembershipShape.because("index %d after %d", indices[i], indices[i-1])
		}
	}
	return nil
}
