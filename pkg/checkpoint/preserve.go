package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrLost means that an ATX in an identity's history is from an earlier checkpoint and
// not in the new one: it has no blob, so it cannot be preserved.
var ErrLost = errors.New("atx of an earlier checkpoint")

// Links has the references of an ATX; zero means none.
type Links struct {
	PublishEpoch wire.EpochID
	// FromCheckpoint: the ATX was restored and has no blob.
	FromCheckpoint bool
	Commitment     wire.ATXID
	Positioning    wire.ATXID
	Previous       []wire.ATXID
	Marriage       wire.ATXID
	PoetProofs     []wire.PoetProofRef
}

// Local is a local identity with references to its ATXs.
type Local struct {
	Smesher wire.NodeID
	// Latest is its newest ATX, zero if it has none.
	Latest wire.ATXID
	// Commitment and Positioning belong to an ATX that is not published yet.
	Commitment, Positioning wire.ATXID
}

// Preserved has the objects to copy to the new database.
type Preserved struct {
	// ATXs are in the order in which they can be validated.
	ATXs       []wire.ATXID
	PoetProofs []wire.PoetProofRef
	// Failed has the identities whose chains cannot be preserved.
	Failed []Failure
}

// Failure is an identity whose chain cannot be preserved, with the reason.
type Failure struct {
	Smesher wire.NodeID
	Err     error
}

// Preserve returns the ATXs in the chains of local identities that are not in the
// checkpoint (spec 07 §11.7). A failure of one identity does not affect the others.
// lookup returns an ATX of the old database.
func Preserve(
	local []Local, golden wire.ATXID, inCheckpoint func(wire.ATXID) bool, lookup func(wire.ATXID) (Links, error),
) Preserved {
	var out Preserved
	all := map[wire.ATXID]Links{}
	for _, identity := range local {
		w := walk{found: map[wire.ATXID]Links{}, lookup: lookup, stop: func(id wire.ATXID) bool {
			return wire.IsZero(id) || id == golden || inCheckpoint(id)
		}}
		if err := w.collect(identity.roots()); err != nil {
			out.Failed = append(out.Failed, Failure{Smesher: identity.Smesher, Err: err})
			continue
		}
		for id, links := range w.found {
			all[id] = links
		}
	}
	out.order(all)
	return out
}

// roots returns the ATXs from which the search starts. An identity without an ATX may
// have only one of them, or none.
func (o *Local) roots() []wire.ATXID {
	if wire.IsZero(o.Latest) {
		return []wire.ATXID{o.Commitment, o.Positioning}
	}
	return []wire.ATXID{o.Latest, o.Positioning}
}

// walk visits every ATX once, without recursion, because chains may be years long.
type walk struct {
	found  map[wire.ATXID]Links
	lookup func(wire.ATXID) (Links, error)
	stop   func(wire.ATXID) bool
}

func (w *walk) collect(pending []wire.ATXID) error {
	for len(pending) > 0 {
		id := pending[len(pending)-1]
		pending = pending[:len(pending)-1]
		if _, seen := w.found[id]; seen || w.stop(id) {
			continue
		}
		links, err := w.lookup(id)
		if err != nil {
			return fmt.Errorf("read atx %v: %w", id, err)
		}
		if links.FromCheckpoint {
			return fmt.Errorf("%w: %v", ErrLost, id)
		}
		w.found[id] = links
		pending = append(pending, links.Commitment, links.Positioning, links.Marriage)
		pending = append(pending, links.Previous...)
	}
	return nil
}

// order sorts ATXs by publish epoch and id, so that the references of an ATX are before
// it.
func (p *Preserved) order(all map[wire.ATXID]Links) {
	for id := range all {
		p.ATXs = append(p.ATXs, id)
	}
	slices.SortFunc(p.ATXs, func(a, b wire.ATXID) int {
		return cmp.Or(cmp.Compare(all[a].PublishEpoch, all[b].PublishEpoch), wire.Compare(a, b))
	})
	seen := map[wire.PoetProofRef]bool{}
	for _, id := range p.ATXs {
		for _, ref := range all[id].PoetProofs {
			if !seen[ref] {
				seen[ref] = true
				p.PoetProofs = append(p.PoetProofs, ref)
			}
		}
	}
}
