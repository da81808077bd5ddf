package consensustest

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// scheduled is the key of a schedule.
type scheduled struct {
	epoch wire.EpochID
	node  wire.NodeID
}

// InsertBeacon implements db.Queries.
func (t *Tables) InsertBeacon(_ context.Context, epoch wire.EpochID, beacon wire.Beacon, overwrite bool) error {
	defer t.lock()()
	if overwrite {
		delete(t.beacons, epoch)
	}
	insert(t.beacons, epoch, beacon)
	return nil
}

// Beacons implements db.Queries.
func (t *Tables) Beacons(context.Context) (map[wire.EpochID]wire.Beacon, error) {
	defer t.lock()()
	return maps.Clone(t.beacons), nil
}

// InsertActiveSet implements db.Queries. It deletes no unused sets.
func (t *Tables) InsertActiveSet(
	ctx context.Context, set db.ActiveSet, peer string, stream iter.Seq[[]wire.ATXID],
) error {
	stored := wire.EpochActiveSet{Epoch: set.Epoch}
	for ids := range stream {
		stored.Set = append(stored.Set, ids...)
	}
	if len(stored.Set) != set.Size || stored.Hash() != set.ID {
		return db.ErrOtherIDs
	}
	unlock := t.lock()
	t.sets[set.ID] = stored
	unlock()
	if peer != "" {
		return nil
	}
	_, err := t.RetainActiveSets(ctx, []wire.Hash32{set.ID}, set.Epoch)
	return err
}

// RetainActiveSets implements db.Queries.
func (t *Tables) RetainActiveSets(_ context.Context, hashes []wire.Hash32, ballot wire.EpochID) ([]wire.Hash32, error) {
	defer t.lock()()
	for _, hash := range hashes {
		if t.activeSet(hash) != nil {
			t.named[hash] = max(t.named[hash], ballot)
		}
	}
	return slices.DeleteFunc(slices.Clone(hashes), func(h wire.Hash32) bool { return t.activeSet(h) != nil }), nil
}

// ActiveSet implements db.Queries.
func (t *Tables) ActiveSet(_ context.Context, hash wire.Hash32) (*db.ActiveSet, error) {
	defer t.lock()()
	return t.activeSet(hash), nil
}

func (t *Tables) activeSet(hash wire.Hash32) *db.ActiveSet {
	set, ok := t.sets[hash]
	if !ok {
		return nil
	}
	return &db.ActiveSet{ID: hash, Epoch: set.Epoch, Size: len(set.Set)}
}

// ActiveSetIDs implements db.Queries.
func (t *Tables) ActiveSetIDs(_ context.Context, hash wire.Hash32, yield func([]wire.ATXID) error) error {
	unlock := t.lock()
	set, ok := t.sets[hash]
	unlock()
	if !ok {
		return consensus.ErrNoActiveSet
	}
	for ids := range setstream.Cut(settest.Stream(set.Set)) {
		if err := yield(ids); err != nil {
			return err
		}
	}
	return nil
}

// Pieces implements db.Queries.
func (t *Tables) Pieces(_ context.Context, set wire.Hash32) (out []db.Piece, _ error) {
	defer t.lock()()
	start := 0
	for ids := range setstream.Cut(settest.Stream(t.sets[set].Set)) {
		out = append(out, db.Piece{Hash: setstream.Hash(ids), Start: start, Size: len(ids)})
		start += len(ids)
	}
	return out, nil
}

// PieceIDs implements db.Queries.
func (t *Tables) PieceIDs(_ context.Context, set wire.Hash32, piece db.Piece) ([]wire.ATXID, error) {
	defer t.lock()()
	stored, ok := t.sets[set]
	if !ok {
		return nil, consensus.ErrNoActiveSet
	}
	return stored.Set[piece.Start:][:piece.Size], nil
}

// InsertPreparedSet implements db.Queries.
func (t *Tables) InsertPreparedSet(_ context.Context, p *db.PreparedSet) error {
	defer t.lock()()
	insert(t.prepared, p.Epoch, *p)
	return nil
}

// PreparedSet implements db.Queries.
func (t *Tables) PreparedSet(_ context.Context, epoch wire.EpochID) (*db.PreparedSet, error) {
	defer t.lock()()
	p, ok := t.prepared[epoch]
	set := t.activeSet(p.Hash)
	if !ok || set == nil {
		return nil, nil
	}
	p.Size = set.Size
	return &p, nil
}

// InsertSchedules implements db.Queries.
func (t *Tables) InsertSchedules(_ context.Context, epoch wire.EpochID, rows []db.Schedule) error {
	defer t.lock()()
	for _, row := range rows {
		t.schedules[scheduled{epoch, row.Node}] = row
	}
	return nil
}

// Schedules implements db.Queries.
func (t *Tables) Schedules(_ context.Context, epoch wire.EpochID, nodes []wire.NodeID) (out []db.Schedule, _ error) {
	defer t.lock()()
	for _, id := range nodes {
		if row, ok := t.schedules[scheduled{epoch, id}]; ok {
			out = append(out, row)
		}
	}
	return out, nil
}

// InsertDocument implements db.Queries.
func (t *Tables) InsertDocument(_ context.Context, d *db.Document) error {
	defer t.lock()()
	stored := *d
	for _, first := range t.documents {
		bothHaveSets := first.ActiveSet != nil && d.ActiveSet != nil
		if first.Epoch == d.Epoch && bothHaveSets {
			stored.ActiveSet = first.ActiveSet
		}
	}
	insert(t.documents, d.Name, stored)
	return nil
}

// DeleteDocuments implements db.Queries.
func (t *Tables) DeleteDocuments(_ context.Context, epoch wire.EpochID) error {
	defer t.lock()()
	maps.DeleteFunc(t.documents, func(_ string, d db.Document) bool { return d.Epoch < epoch })
	return nil
}

// Documents implements db.Queries.
func (t *Tables) Documents(_ context.Context, from wire.EpochID) ([]db.Document, error) {
	defer t.lock()()
	return slices.DeleteFunc(t.sortedDocuments(), func(d db.Document) bool { return d.Epoch < from }), nil
}

func (t *Tables) sortedDocuments() []db.Document {
	return slices.SortedFunc(maps.Values(t.documents), func(a, b db.Document) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(b.Name, a.Name))
	})
}

// BootstrapSet implements db.Queries.
func (t *Tables) BootstrapSet(_ context.Context, epoch wire.EpochID) (*db.ActiveSet, error) {
	defer t.lock()()
	for _, d := range t.sortedDocuments() {
		if d.Epoch != epoch || d.ActiveSet == nil {
			continue
		}
		if set := t.activeSet(*d.ActiveSet); set != nil {
			return set, nil
		}
	}
	return nil, nil
}

// PruneEpochs implements db.Queries.
func (t *Tables) PruneEpochs(_ context.Context, oldest wire.EpochID) error {
	defer t.lock()()
	maps.DeleteFunc(t.prepared, func(epoch wire.EpochID, _ db.PreparedSet) bool { return epoch < oldest })
	for hash, set := range t.sets {
		if max(set.Epoch, t.named[hash]) < oldest {
			delete(t.sets, hash)
			delete(t.named, hash)
		}
	}
	return nil
}

// InsertSetWeight implements db.Queries.
func (t *Tables) InsertSetWeight(_ context.Context, w db.SetWeight) error {
	defer t.lock()()
	t.weights = append(t.weights[max(len(t.weights)+1-db.MaxSetWeights, 0):], w)
	return nil
}

// SetWeights implements db.Queries.
func (t *Tables) SetWeights(context.Context) ([]db.SetWeight, error) {
	defer t.lock()()
	return slices.Clone(t.weights), nil
}
