package poet

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Opening creates the proof of finished work (spec 03 §10.4). The caller adds all
// stored nodes in order, recomputes the Subtrees, which may run in parallel, and then
// calls Proof.
type Opening struct {
	end       Checkpoint
	final     forest
	right     *edge
	root      Node
	opened    []uint64
	upper     forest
	requested requested
	subtree   []Subtree
}

// NewOpening plans the proof of the work at a checkpoint, with count opened leaves. The errors are
// ErrCheckpoint and ErrNoLeaves.
func NewOpening(end Checkpoint, count int) (*Opening, error) {
	w, err := ResumeWork(end)
	if err != nil {
		return nil, err
	}
	root, ok := w.Root()
	if !ok {
		return nil, ErrNoLeaves
	}
	o := &Opening{
		end:    end,
		final:  w.forest,
		right:  w.forest.edge(),
		root:   root,
		opened: OpenedLeaves(root[:], end.Leaves, count),
		upper:  forest{join: w.hasher.joinNodes},
	}
	o.requested.offset = int(end.StoredLayer)
	o.planSubtrees()
	return o, nil
}

// planSubtrees assigns the positions of the proof to the part above the stored layer
// and to the subtrees below it.
func (o *Opening) planSubtrees() {
	stored := int(o.end.StoredLayer)
	o.eachPosition(func(layer int, index uint64) {
		if layer >= stored {
			o.requested.add(layer, index)
			return
		}
		s := o.subtreeOf(index >> (stored - layer))
		s.requested.add(layer, index)
	})
	for i := range o.subtree {
		o.subtree[i].eachAncestor(o.requested.add)
		if o.subtree[i].number < o.end.StoredNodes() {
			o.requested.add(stored, o.subtree[i].number)
		}
	}
	o.requested.sort()
	for i := range o.subtree {
		o.subtree[i].requested.sort()
	}
}

// eachPosition calls visit with opened leaves and with the complete proof nodes.
func (o *Opening) eachPosition(visit func(layer int, index uint64)) {
	for _, leaf := range o.opened {
		visit(0, leaf)
	}
	walkSiblings(o.opened, o.right.height, func(layer int, index uint64) {
		if index < o.end.Leaves>>layer {
			visit(layer, index)
		}
	})
}

// subtreeOf returns a subtree of the stored layer and adds it if it is new. There are
// at most as many subtrees as opened leaves.
func (o *Opening) subtreeOf(number uint64) *Subtree {
	at, found := slices.BinarySearchFunc(o.subtree, number, func(s Subtree, n uint64) int {
		return compareUint64(s.number, n)
	})
	if !found {
		o.subtree = slices.Insert(o.subtree, at, Subtree{end: &o.end, number: number})
	}
	return &o.subtree[at]
}

// AddNodes adds the next stored nodes, 32 bytes each, any number of them. The error is
// ErrStoredNodes.
func (o *Opening) AddNodes(nodes []byte) error {
	size := len(Node{})
	count := uint64(len(nodes) / size)
	if len(nodes)%size != 0 || count > o.end.StoredNodes()-o.upper.leaves {
		return fmt.Errorf("%w: %d bytes after %d nodes of %d", ErrStoredNodes, len(nodes), o.upper.leaves,
			o.end.StoredNodes())
	}
	for node := range slices.Chunk(nodes, size) {
		index := o.upper.leaves
		for layer := range o.upper.add((*Node)(node)) + 1 {
			o.requested.offer(layer, index>>layer, &o.upper.completed[layer])
		}
	}
	return nil
}

// Subtrees returns the parts below the stored layer that must be recomputed. It fails
// with ErrStoredNodes unless all stored nodes were added and match the checkpoint.
func (o *Opening) Subtrees() ([]Subtree, error) {
	if o.upper.leaves != o.end.StoredNodes() {
		return nil, fmt.Errorf("%w: got %d, expected %d", ErrStoredNodes, o.upper.leaves, o.end.StoredNodes())
	}
	stored := int(o.end.StoredLayer)
	for layer := range o.upper.layers() {
		if o.upper.leaves>>layer&1 == 1 && o.upper.parked[layer] != o.final.parked[layer+stored] {
			return nil, fmt.Errorf("%w: layer %d differs from the checkpoint", ErrStoredNodes, layer+stored)
		}
	}
	for i := range o.subtree {
		s := &o.subtree[i]
		s.before = s.before[:0]
		s.eachAncestor(func(layer int, index uint64) {
			s.before = append(s.before, o.requested.value(layer, index))
		})
		if s.number < o.end.StoredNodes() {
			s.root = o.requested.value(stored, s.number)
		}
	}
	return o.subtree, nil
}

// Proof returns the finished proof. Every subtree must have been recomputed.
func (o *Opening) Proof() wire.PoetProof {
	proof := wire.PoetProof{LeafCount: o.end.Leaves}
	proof.Root = o.root[:]
	for _, leaf := range o.opened {
		proof.ProvenLeaves = append(proof.ProvenLeaves, o.value(0, leaf))
	}
	walkSiblings(o.opened, o.right.height, func(layer int, index uint64) {
		proof.ProofNodes = append(proof.ProofNodes, o.value(layer, index))
	})
	return proof
}

func (o *Opening) value(layer int, index uint64) []byte {
	var node Node
	switch stored := int(o.end.StoredLayer); {
	case index < o.end.Leaves>>layer && layer >= stored:
		node = o.requested.value(layer, index)
	case index < o.end.Leaves>>layer:
		node = o.subtreeOf(index>>(stored-layer)).requested.value(layer, index)
	case index == o.end.Leaves>>layer && o.right.exists[layer]:
		node = o.right.partial[layer]
	}
	return node[:]
}
