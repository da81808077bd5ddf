package poet

// walkSiblings calls visit for the position of every proof node of the proof of some
// leaves, in the order in which a verifier consumes them (spec 03 §3.7). Leaves must be
// ascending; height is the height of the padded tree.
func walkSiblings(leaves []uint64, height int, visit func(layer int, index uint64)) {
	if len(leaves) > 0 {
		w := siblingWalk{rest: leaves, visit: visit}
		w.open(height)
	}
}

type siblingWalk struct {
	rest  []uint64
	visit func(layer int, index uint64)
}

func (w *siblingWalk) open(stop int) {
	index := w.rest[0]
	w.rest = w.rest[1:]
	for layer := range stop {
		sibling := index ^ 1
		if len(w.rest) > 0 && w.rest[0]>>layer == sibling {
			w.open(layer)
		} else {
			w.visit(layer, sibling)
		}
		index >>= 1
	}
}

// rebuild computes the root from some leaves and proof nodes (spec 03 §6.2). It
// consumes all nodes. Leaves and indices have the same length, at least one, and
// indices are ascending without duplicates.
type rebuild[V any] struct {
	indices []uint64
	leaves  []V
	nodes   []V
	join    func(left, right V) V
	// left, if set, is called with every left sibling on the paths of leaves from…to-1,
	// the lower ones of a path first.
	left func(from, to int, sibling V)
	next int
}

func (r *rebuild[V]) root() V { return r.subtree(-1) }

func (r *rebuild[V]) subtree(stop int) V {
	first := r.next
	index := r.indices[first]
	value := r.leaves[first]
	r.next++
	// Above bit 63 every index is 0, so the depth of recursion is below 64 for any
	// number of nodes.
	for layer := 0; layer != stop; layer++ {
		sibling := index ^ 1
		middle := r.next
		var other V
		switch {
		case middle < len(r.indices) && r.indices[middle]>>layer == sibling:
			other = r.subtree(layer)
		case len(r.nodes) == 0:
			return value
		default:
			other = r.nodes[0]
			r.nodes = r.nodes[1:]
		}
		if index&1 == 1 {
			r.notify(first, middle, other)
			value = r.join(other, value)
		} else {
			r.notify(middle, r.next, value)
			value = r.join(value, other)
		}
		index >>= 1
	}
	return value
}

func (r *rebuild[V]) notify(from, to int, sibling V) {
	if r.left != nil && from < to {
		r.left(from, to, sibling)
	}
}
