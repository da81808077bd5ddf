package poet

import "github.com/smeshery/smeshery/pkg/poet/internal/sha256x"

// NewHasher returns a hasher with the statement, of any length, as salt.
func NewHasher(statement []byte) *Hasher { return newHasher(sha256x.Best(), statement) }

// Label stores the label of a leaf in dst. siblings are the left siblings on its path,
// the lowest first (spec 03 §3.3).
func (h *Hasher) Label(dst *Node, leaf uint64, siblings ...[]byte) {
	msg := h.labelStart(leaf)
	for _, sibling := range siblings {
		msg = append(msg, sibling...)
	}
	h.finishLabel(dst, msg)
}

// Parked returns, for every layer, the node without a sibling yet, or nil.
func (t *MembershipTree) Parked() []*Node {
	parked := make([]*Node, t.parked.layers())
	for layer := range parked {
		if t.parked.leaves>>layer&1 == 1 {
			node := t.parked.parked[layer]
			parked[layer] = &node
		}
	}
	return parked
}

// NewWork starts work at leaf 0. Advance will return the nodes of layer stored. It fails if stored
// exceeds MaxStoredLayer.
func NewWork(statement []byte, stored uint8) (*Work, error) {
	return ResumeWork(Checkpoint{Statement: statement, StoredLayer: stored})
}

// portableEngine runs on every processor.
var portableEngine sha256x.Engine
