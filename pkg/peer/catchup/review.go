package catchup

import "github.com/smeshery/smeshery/pkg/wire"

// Review selects layers whose ballots are listed again while votes do not decide them.
//
// The comparison of meshes (spec 08 §9) needs the hashes of recent layers, which a node has only once it
// has applied them. After a partition into halves neither side may be able to, and each lacks votes of
// the other: they would count different margins for ever.
type Review struct {
	// Hdist and Zdist are the tortoise's.
	Hdist, Zdist uint32
	// Layers is how many are listed at a time, every Zdist layers.
	Layers uint32

	due, last wire.LayerID
}

// Next returns the layers to list now, which are none if last is not above after. It cycles through all
// layers after the verified one.
func (r *Review) Next(p Progress) (after, last wire.LayerID) {
	if p.Verified+wire.LayerID(r.Hdist) >= p.Processed {
		r.last = 0
		return 0, 0
	}
	if p.Current < r.due {
		return 0, 0
	}
	after = max(r.last, p.Verified)
	last = min(after+wire.LayerID(r.Layers), p.Processed)
	r.due = p.Current + wire.LayerID(max(r.Zdist, 1))
	r.last = last
	if last == p.Processed {
		r.last = 0
	}
	return after, last
}
