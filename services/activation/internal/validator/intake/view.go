package intake

import (
	"context"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// optional is a value that was read; the zero value means that there is no row.
type optional[T any] struct {
	value T
	found bool
}

func present[T any](value T) optional[T] { return optional[T]{value: value, found: true} }

// datedATX is an ATX with its publish epoch.
type datedATX struct {
	id      wire.ATXID
	publish wire.EpochID
}

// rows are what was read from the tables for one batch. An absent key was not read yet. Rows do not
// change while the batch is validated.
type rows struct {
	atxs             map[wire.ATXID]*atx.Row // nil: not stored
	units            map[wire.ATXID]map[wire.NodeID]uint32
	commitments      map[wire.NodeID]optional[datedATX]
	malicious        map[wire.NodeID]bool
	hasATX           map[wire.NodeID]bool // signed an ATX
	maliciousMarried map[wire.NodeID]bool // in malfeasance_v2
	poets            map[wire.PoetProofRef]optional[atx.PoetProof]
	signed           map[db.NodeEpoch]optional[wire.ATXID]
	posted           map[db.NodeEpoch]optional[wire.ATXID]
	lastPosts        map[db.NodeEpoch]optional[datedATX]
	postedOn         map[db.NodeATX]optional[wire.ATXID]
	merged           map[db.ATXEpoch]optional[wire.ATXID]
	blobs            map[wire.ATXID]optional[[]byte]
	marriages        map[wire.NodeID]optional[atx.Marriage]
	sets             map[atx.MarriageID][]wire.NodeID
	lastSet          optional[atx.MarriageID]
}

// newRows returns empty rows, with room for what a batch of n ATXs usually reads.
func newRows(n int) *rows {
	return &rows{
		atxs:             make(map[wire.ATXID]*atx.Row, 3*n),
		units:            make(map[wire.ATXID]map[wire.NodeID]uint32, n),
		commitments:      make(map[wire.NodeID]optional[datedATX], n),
		malicious:        make(map[wire.NodeID]bool, n),
		maliciousMarried: make(map[wire.NodeID]bool),
		hasATX:           make(map[wire.NodeID]bool),
		poets:            make(map[wire.PoetProofRef]optional[atx.PoetProof]),
		signed:           make(map[db.NodeEpoch]optional[wire.ATXID], n),
		posted:           make(map[db.NodeEpoch]optional[wire.ATXID]),
		lastPosts:        make(map[db.NodeEpoch]optional[datedATX], n),
		postedOn:         make(map[db.NodeATX]optional[wire.ATXID]),
		merged:           make(map[db.ATXEpoch]optional[wire.ATXID]),
		blobs:            make(map[wire.ATXID]optional[[]byte]),
		marriages:        make(map[wire.NodeID]optional[atx.Marriage]),
		sets:             make(map[atx.MarriageID][]wire.NodeID),
	}
}

// View is the state that a batch is validated against: the rows that were read, and what the ATXs
// validated so far add to them. It implements atx.State. Rows that were not prefetched are read on
// demand, which is slow. It holds a context because it is used for one batch.
type View struct {
	ctx     context.Context //nolint:containedctx // ends with its batch
	db      db.Batcher
	isLocal func(wire.NodeID) bool
	rows    *rows
	added   overlay
	loaded  bool
	heads   db.Heads // from before the first row was read
	failed  error    // a read failed: results are void
}

func newView(ctx context.Context, q db.Batcher, isLocal func(wire.NodeID) bool, n int) *View {
	v := &View{ctx: ctx, db: q, isLocal: isLocal, rows: newRows(n)}
	v.added.reset()
	return v
}

// ATX implements atx.Reader.
func (v *View) ATX(id wire.ATXID) (atx.Row, bool, error) {
	if added, ok := v.added.atxs[id]; ok {
		return *added.Row, true, nil
	}
	row, err := lookup(v, v.rows.atxs, id, func(keys *query) { keys.atxs = []wire.ATXID{id} })
	if err != nil || row == nil {
		return atx.Row{}, false, err
	}
	return *row, true, nil
}

// Units implements atx.Reader.
func (v *View) Units(id wire.ATXID, node wire.NodeID) (uint32, bool, error) {
	if added, ok := v.added.atxs[id]; ok {
		for i := range added.Posts {
			if added.Posts[i].NodeID == node {
				return added.Posts[i].Units, true, nil
			}
		}
		return 0, false, nil
	}
	byNode, err := lookup(v, v.rows.units, id, func(keys *query) { keys.units = []wire.ATXID{id} })
	if err != nil {
		return 0, false, err
	}
	units, ok := byNode[node]
	return units, ok, nil
}

// Commitment implements atx.Reader.
func (v *View) Commitment(node wire.NodeID) (wire.ATXID, bool, error) {
	stored, err := lookup(v, v.rows.commitments, node, func(keys *query) { keys.commitments = []wire.NodeID{node} })
	if err != nil {
		return wire.ATXID{}, false, err
	}
	added, inBatch := v.added.commitments[node]
	storedIsNewer := stored.found && stored.value.publish > added.publish
	if inBatch && !storedIsNewer {
		return added.id, true, nil
	}
	return stored.value.id, stored.found, nil
}

// Poet implements atx.Reader.
func (v *View) Poet(ref wire.PoetProofRef) (atx.PoetProof, bool, error) {
	p, err := lookup(v, v.rows.poets, ref, func(keys *query) { keys.poets = []wire.PoetProofRef{ref} })
	return p.value, p.found, err
}

// Malicious implements atx.Reader.
func (v *View) Malicious(node wire.NodeID) (bool, error) {
	if _, ok := v.added.malicious[node]; ok {
		return true, nil
	}
	return lookup(v, v.rows.malicious, node, func(keys *query) { keys.malicious = []wire.NodeID{node} })
}

// Marriage implements atx.MarriageReader.
func (v *View) Marriage(node wire.NodeID) (atx.Marriage, bool, error) {
	m, err := lookup(v, v.rows.marriages, node, func(keys *query) { keys.marriages = []wire.NodeID{node} })
	return m.value, m.found, err
}

// MarriageSet implements atx.MarriageReader.
func (v *View) MarriageSet(id atx.MarriageID) ([]wire.NodeID, error) {
	return lookup(v, v.rows.sets, id, func(keys *query) { keys.sets = []atx.MarriageID{id} })
}

// LastMarriageID implements atx.MarriageReader.
func (v *View) LastMarriageID() (atx.MarriageID, error) {
	if !v.rows.lastSet.found {
		if err := v.fetch(&query{lastSet: true}); err != nil {
			return 0, err
		}
	}
	return v.rows.lastSet.value, nil
}

// MaliciousMarried implements atx.MarriageReader.
func (v *View) MaliciousMarried(node wire.NodeID) (bool, error) {
	return lookup(v, v.rows.maliciousMarried, node, func(keys *query) { keys.maliciousMarried = []wire.NodeID{node} })
}

// lookup returns the value of a key in one of the view's maps. If it was not read yet, listKey adds it to a query.
func lookup[K comparable, T any](v *View, cached map[K]T, key K, listKey func(*query)) (T, error) {
	if value, ok := cached[key]; ok {
		return value, nil
	}
	var keys query
	listKey(&keys)
	err := v.fetch(&keys)
	return cached[key], err
}
