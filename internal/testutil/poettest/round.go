package poettest

import (
	"bytes"
	"slices"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ClosedRound is the input of the sequential work; its members are published with the
// proof.
type ClosedRound struct {
	// Members are the challenges in the order of their registrants' ids.
	Members []poet.Node
	// Statement is the membership root; empty without members (spec 03 §4).
	Statement []byte
}

// CloseRound sorts the registrations and computes their root (spec 03 §5, §9.3).
// Identities must be distinct; the same challenge may occur twice.
func CloseRound(registrations []poet.Registration) ClosedRound {
	ordered := slices.Clone(registrations)
	slices.SortFunc(ordered, func(a, b poet.Registration) int { return bytes.Compare(a.NodeID[:], b.NodeID[:]) })
	closed := ClosedRound{Members: make([]poet.Node, len(ordered))}
	var statement poet.Statement
	for i := range ordered {
		closed.Members[i] = ordered[i].Challenge
		statement.Add(closed.Members[i])
	}
	closed.Statement = statement.Bytes()
	return closed
}

// Prove does the work of a whole round in memory, and returns its proof. It is for short rounds.
func Prove(statement poet.Node, leaves uint64) (proof wire.PoetProof, _ error) {
	work, err := poet.ResumeWork(poet.Checkpoint{Statement: statement[:]}) // with all leaves, few are computed twice
	if err != nil {
		return proof, err
	}
	nodes := work.Advance(leaves, nil)
	opening, err := poet.NewOpening(work.Checkpoint(), poet.SecurityParam)
	if err != nil {
		return proof, err
	}
	if err := opening.AddNodes(nodes); err != nil {
		return proof, err
	}
	subtrees, err := opening.Subtrees()
	if err != nil {
		return proof, err
	}
	for i := range subtrees {
		if err := subtrees[i].Recompute(); err != nil {
			return proof, err
		}
	}
	return opening.Proof(), nil
}

// NewMessage returns the message for a proof of a local PoET or a downloaded proof: the
// statement is the root over the members, the signature is zero (spec 03 §14.6).
func NewMessage(proof wire.PoetProof, service []byte, round string, members []poet.Node) *wire.PoetProofMessage {
	root, _ := poet.NewMembershipTree(members).Root()
	return &wire.PoetProofMessage{
		PoetProof:     proof,
		PoetServiceID: service,
		RoundID:       round,
		Statement:     wire.Hash32(root),
	}
}

// Tree is a membership tree that finds its members.
type Tree struct {
	*poet.MembershipTree
	members []poet.Node
}

// NewTree builds the tree over challenges ordered by registrant.
func NewTree(members []poet.Node) *Tree { return &Tree{poet.NewMembershipTree(members), members} }

// ProveChallenge returns the membership proof of a challenge, in the form for ATXs; ok is false if it is no member.
func (t *Tree) ProveChallenge(challenge poet.Node) (proof wire.MerkleProofV1, ok bool) {
	index := slices.Index(t.members, challenge)
	if index < 0 {
		return proof, false
	}
	nodes, err := t.Prove(uint64(index))
	return wire.MerkleProofV1{Nodes: nodes, LeafIndex: uint64(index)}, err == nil
}
