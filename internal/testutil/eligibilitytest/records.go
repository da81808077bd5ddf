package eligibilitytest

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Records is a History held in memory.
type Records struct {
	LayersPerEpoch uint32
	Fallbacks      map[wire.EpochID][]wire.ATXID
	Blocks         []AppliedBlock
	Ballots        []BallotRecord
	ActiveSets     map[wire.Hash32][]wire.ATXID
	Beacons        map[wire.EpochID]wire.Beacon
	// ATXs are the same in every epoch. They must not change after the first call.
	ATXs map[wire.ATXID]IndexedATX

	table *atxcache.Epoch
}

// IndexedATX is an ATX of Records.
type IndexedATX struct {
	Node   wire.NodeID
	Weight uint64
}

// AppliedBlock is a layer's applied block with the ATXs it rewards.
type AppliedBlock struct {
	Layer    wire.LayerID
	Empty    bool
	Rewarded []wire.ATXID
}

// BallotRecord is a ballot, with its declaration if it has epoch data.
type BallotRecord struct {
	Layer    wire.LayerID
	Node     wire.NodeID
	ATX      wire.ATXID
	Declares *eligibility.Declaration
}

var _ eligibility.History = (*Records)(nil)

func found[K comparable, V any](m map[K]V, key K) (V, error) {
	v, ok := m[key]
	if !ok {
		return v, eligibility.ErrNotFound
	}
	return v, nil
}

// Fallback implements History. Unlike a stored set, the list may be unsorted, and a set has no
// order: so the result has only the last ATX of each identity (spec 05 §2.2 step 6).
func (r *Records) Fallback(e wire.EpochID) (*atxcache.Set, error) {
	ids, err := found(r.Fallbacks, e)
	if err != nil {
		return nil, err
	}
	if _, err := eligibility.Resolve(r, e, ids); err != nil {
		return nil, err
	}
	last := make(map[wire.NodeID]wire.ATXID)
	for _, id := range ids {
		last[r.ATXs[id].Node] = id
	}
	return eligibility.Resolve(r, e, slices.Collect(maps.Values(last)))
}

// ActiveSet implements History.
func (r *Records) ActiveSet(e wire.EpochID, hash wire.Hash32) (*atxcache.Set, error) {
	ids, err := found(r.ActiveSets, hash)
	if err != nil {
		return nil, err
	}
	return eligibility.Resolve(r, e, ids)
}

// Beacon implements History.
func (r *Records) Beacon(e wire.EpochID) (wire.Beacon, error) { return found(r.Beacons, e) }

// Union implements History.
func (*Records) Union(_ wire.EpochID, use func(*eligibility.Union)) { use(new(eligibility.Union)) }

// ReadATXs implements History.
func (r *Records) ReadATXs(target wire.EpochID, read func(*atxcache.Epoch)) {
	if r.table == nil {
		r.table = atxcache.NewEpoch(target, 0)
		for _, id := range slices.SortedFunc(maps.Keys(r.ATXs), wire.Compare[wire.ATXID]) {
			r.table.Add(&atxcache.Entry{ID: id, NodeID: r.ATXs[id].Node, Weight: r.ATXs[id].Weight})
		}
	}
	read(r.table)
}

// FirstRewarded implements History.
func (r *Records) FirstRewarded(e wire.EpochID) ([]wire.ATXID, error) {
	first := -1
	for i, b := range r.Blocks {
		if b.Empty || b.Layer.Epoch(r.LayersPerEpoch) != e {
			continue
		}
		if first < 0 || b.Layer < r.Blocks[first].Layer {
			first = i
		}
	}
	if first < 0 {
		return nil, eligibility.ErrNotFound
	}
	return r.Blocks[first].Rewarded, nil
}

// References implements History.
func (r *Records) References(e wire.EpochID, atxs []wire.ATXID) (out []eligibility.Declaration, _ error) {
	ballots := r.epochBallots(e)
	for _, atx := range atxs {
		at := slices.IndexFunc(ballots, func(b BallotRecord) bool { return b.ATX == atx && b.Declares != nil })
		if at < 0 {
			return nil, eligibility.ErrNotFound
		}
		out = append(out, *ballots[at].Declares)
	}
	return out, nil
}

// FirstBallots implements History.
func (r *Records) FirstBallots(e wire.EpochID) ([]eligibility.Declaration, error) {
	seen := make(map[wire.NodeID]bool)
	var out []eligibility.Declaration
	for _, b := range r.epochBallots(e) {
		if !seen[b.Node] && b.Declares != nil {
			out = append(out, *b.Declares)
		}
		seen[b.Node] = true
	}
	return out, nil
}

// epochBallots are the epoch's ballots by layer.
func (r *Records) epochBallots(e wire.EpochID) []BallotRecord {
	var out []BallotRecord
	for _, b := range r.Ballots {
		if b.Layer.Epoch(r.LayersPerEpoch) == e {
			out = append(out, b)
		}
	}
	slices.SortStableFunc(out, func(a, b BallotRecord) int { return int(int64(a.Layer) - int64(b.Layer)) })
	return out
}
