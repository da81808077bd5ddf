package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// SyncedActiveSet validates and stores a set that was fetched under its hash (spec 06 §5.5). Its ATXs are fetched
// when a ballot needs the weight. It reads the set twice, so that an invalid one costs no write. An error is internal.
func (e *Engine) SyncedActiveSet(
	ctx context.Context, peer string, hash wire.Hash32, encoded setstream.Encoded,
) (validation.Result, error) {
	r, err := setstream.Open(encoded)
	if err == nil {
		err = r.Check(hash)
	}
	if errors.Is(err, setstream.ErrInvalid) {
		return validation.Result{Action: validation.Reject, Rule: "active_set", Detail: err.Error()}, nil
	}
	if err != nil {
		return validation.Result{}, err
	}
	set := db.ActiveSet{ID: hash, Epoch: r.Epoch, Size: int(r.Size)}
	if err := e.deps.DB.InsertActiveSet(ctx, set, peer, r.All); err != nil {
		return validation.Result{}, cmp.Or(r.Err(), err)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// errSetEvicted is that newer sets have replaced that of a ballot since it was weighed.
var errSetEvicted = errors.New("the active set was evicted")

// retainTx retains the sets of ballots that are about to be stored, and returns the weights that these have found.
// first has the first ballot of each slot.
func (e *Engine) retainTx(
	ctx context.Context, tx db.Queries, batch []*entry, first map[slot]*wire.Ballot,
) (map[wire.Hash32]uint64, error) {
	retaining, err := e.retaining(ctx, tx, batch, first)
	if err != nil {
		return nil, err
	}
	hashes, weights := make([]wire.Hash32, len(retaining)), make(map[wire.Hash32]uint64)
	for i, en := range retaining {
		if hashes[i] = en.row.Decoded.EpochData.ActiveSetHash; en.setWeight != nil {
			weights[hashes[i]] = *en.setWeight
		}
	}
	absent, err := tx.RetainActiveSets(ctx, hashes)
	for _, hash := range absent {
		if _, needed := weights[hash]; needed {
			return nil, errSetEvicted
		}
	}
	return weights, err
}

// retaining returns the ballots whose sets are retained, which are at most three of an ATX: its first one that
// arrives, its first one in the epoch's first layer, whose block decides hare's set, and its first equivocation. It can
// sign any number of others, each with a set of 256 MB that it invents.
func (e *Engine) retaining(
	ctx context.Context, tx db.Queries, batch []*entry, first map[slot]*wire.Ballot,
) (out []*entry, _ error) {
	batch = slices.DeleteFunc(slices.Clone(batch), func(en *entry) bool { return en.row.Decoded.EpochData == nil })
	if len(batch) == 0 {
		return nil, nil
	}
	atxs, epochs := make([]wire.ATXID, len(batch)), make([]wire.EpochID, len(batch))
	for i, en := range batch {
		atxs[i], epochs[i] = en.row.Decoded.AtxID, e.params.Epoch(en.row.Decoded.Layer)
	}
	from, to := e.params.FirstLayer(slices.Min(epochs)), e.params.FirstLayer(slices.Max(epochs)+1)-1
	stored, err := tx.References(ctx, atxs, from, to)
	if err != nil {
		return nil, err
	}
	voted := make(map[wire.ATXID]bool, len(batch))
	for _, b := range stored {
		voted[b.AtxID] = true
	}
	for i, en := range batch {
		b := en.row.Decoded
		if !voted[b.AtxID] || en.proof != nil || b.Layer == e.params.FirstLayer(epochs[i]) && first[slotOf(b)] == b {
			out = append(out, en)
		}
		voted[b.AtxID] = true
	}
	return out, nil
}
