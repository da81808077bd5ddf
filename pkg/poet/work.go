package poet

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/poet/internal/sha256x"
)

// MaxStoredLayer limits how much of the tree is recomputed for a proof: a subtree of
// 2^20 leaves takes about fifteen seconds.
const MaxStoredLayer = 20

// DefaultStoredLayer needs 0.75 GB on disk for a mainnet round, and about ten processor
// seconds for the proof.
const DefaultStoredLayer = 12

// Errors of resuming work. They mean that local files are damaged.
var (
	ErrCheckpoint  = errors.New("checkpoint is inconsistent")
	ErrStoredNodes = errors.New("stored nodes do not match the work")
	ErrNoLeaves    = errors.New("no leaves")
)

// Work is the sequential work over one statement (spec 03 §3).
type Work struct {
	hasher *Hasher
	forest forest
	stored int
}

// ResumeWork resumes work at a checkpoint. The error is ErrCheckpoint.
func ResumeWork(c Checkpoint) (*Work, error) {
	w, err := newWork(sha256x.Best(), c.Statement, c.StoredLayer)
	if err != nil {
		return nil, err
	}
	if err := w.forest.restore(c.Leaves, c.Parked); err != nil {
		return nil, err
	}
	return w, nil
}

func newWork(engine sha256x.Engine, statement []byte, stored uint8) (*Work, error) {
	if stored > MaxStoredLayer {
		return nil, fmt.Errorf("stored layer %d: the maximum is %d", stored, MaxStoredLayer)
	}
	hasher := newHasher(engine, statement)
	return &Work{hasher: hasher, stored: int(stored), forest: forest{join: hasher.joinNodes}}, nil
}

func (h *Hasher) joinNodes(dst, left, right *Node) { h.Node(dst, left[:], right[:]) }

// Leaves returns the number of leaves.
func (w *Work) Leaves() uint64 { return w.forest.leaves }

// Advance adds count leaves and appends the completed nodes of the stored layer to
// nodes. It does not allocate if nodes has enough capacity.
func (w *Work) Advance(count uint64, nodes []byte) []byte {
	for range count {
		if w.addLeaf() >= w.stored {
			nodes = append(nodes, w.forest.completed[w.stored][:]...)
		}
	}
	return nodes
}

// addLeaf adds a leaf and returns the highest layer with a node that is now complete.
func (w *Work) addLeaf() int {
	f := &w.forest
	msg := w.hasher.labelStart(f.leaves)
	for layer := range f.layers() {
		if f.leaves>>layer&1 == 1 {
			msg = append(msg, f.parked[layer][:]...)
		}
	}
	var label Node
	w.hasher.finishLabel(&label, msg)
	return f.add(&label)
}

// Root returns the root over the leaves; ok is false without leaves.
func (w *Work) Root() (Node, bool) { return w.forest.root() }

// Checkpoint returns the state for ResumeWork. The stored nodes are not part of it,
// because only the proof needs them.
func (w *Work) Checkpoint() Checkpoint {
	return Checkpoint{
		Statement:   w.hasher.msg[:w.hasher.salt:w.hasher.salt],
		StoredLayer: uint8(w.stored),
		Leaves:      w.forest.leaves,
		Parked:      w.forest.waiting(),
	}
}

// waiting returns the parked nodes, the lowest first.
func (f *forest) waiting() []Node {
	var nodes []Node
	for layer := range f.layers() {
		if f.leaves>>layer&1 == 1 {
			nodes = append(nodes, f.parked[layer])
		}
	}
	return nodes
}

// restore is the inverse of waiting.
func (f *forest) restore(leaves uint64, waiting []Node) error {
	f.leaves = leaves
	for layer := range f.layers() {
		if leaves>>layer&1 == 0 {
			continue
		}
		if len(waiting) == 0 {
			return fmt.Errorf("%w: parked node of layer %d is missing", ErrCheckpoint, layer)
		}
		f.parked[layer] = waiting[0]
		waiting = waiting[1:]
	}
	if len(waiting) > 0 {
		return fmt.Errorf("%w: %d parked nodes too many", ErrCheckpoint, len(waiting))
	}
	return nil
}
