package poet

import "fmt"

// Subtree is the part of the work below one node of the stored layer. Different
// subtrees may be recomputed concurrently.
type Subtree struct {
	end    *Checkpoint
	number uint64
	// before has the parked nodes at the start of the subtree, the lowest first.
	before    []Node
	root      Node
	requested requested
}

// eachAncestor calls visit with the parked nodes at the start of the subtree: one for
// every bit set in its number.
func (s *Subtree) eachAncestor(visit func(layer int, index uint64)) {
	for layer := 0; s.number>>layer > 0; layer++ {
		if s.number>>layer&1 == 1 {
			visit(layer+int(s.end.StoredLayer), s.number>>layer-1)
		}
	}
}

// Recompute computes the leaves again and keeps the values that the proof needs. It
// fails with ErrStoredNodes if the result differs from the stored node.
func (s *Subtree) Recompute() error {
	stored := s.end.StoredLayer
	first := s.number << stored
	w, err := ResumeWork(Checkpoint{Statement: s.end.Statement, StoredLayer: stored, Leaves: first, Parked: s.before})
	if err != nil {
		return err
	}
	s.requested.reset()
	for w.forest.leaves < min(first+1<<stored, s.end.Leaves) {
		leaf := w.forest.leaves
		for layer := range min(w.addLeaf(), int(stored)-1) + 1 {
			s.requested.offer(layer, leaf>>layer, &w.forest.completed[layer])
		}
	}
	if !s.endsRight(w) {
		return fmt.Errorf("%w: subtree %d of layer %d", ErrStoredNodes, s.number, stored)
	}
	return nil
}

// endsRight compares the result with the stored node, or, for the last, incomplete
// subtree, with the checkpoint.
func (s *Subtree) endsRight(w *Work) bool {
	if s.number < s.end.StoredNodes() {
		return w.forest.completed[s.end.StoredLayer] == s.root
	}
	end := w.Checkpoint().Parked
	if len(end) != len(s.end.Parked) {
		return false
	}
	for i := range end {
		if end[i] != s.end.Parked[i] {
			return false
		}
	}
	return true
}
