package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// SyncedActiveSet validates and stores a set that was fetched under its hash (spec 06 §5.5). All but its first ATX
// are fetched when a ballot needs the weight. It reads the set twice, so that an invalid one costs no write. An error
// is internal.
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
	if result, err := e.checkEpoch(ctx, r); result.Action != validation.Accept {
		return result, err
	}
	set := db.ActiveSet{ID: hash, Epoch: r.Epoch, Size: int(r.Size)}
	if err := e.deps.DB.InsertActiveSet(ctx, set, peer, r.All); err != nil {
		return validation.Result{}, cmp.Or(r.Err(), err)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// checkEpoch compares the epoch of a set with that of its first ATX. A false copy must not be stored, or it would take
// the place of the true one.
func (e *Engine) checkEpoch(ctx context.Context, set *setstream.Reader) (validation.Result, error) {
	for ids := range set.All {
		found, err := e.deps.DB.ATXsByID(ctx, ids[:1])
		if err != nil {
			return validation.Result{}, err
		}
		if len(found) == 0 {
			return validation.Of(validation.Ignore, nil, missing(wire.HintATX, ids[0])...)
		}
		if err := proposal.CheckSetEpoch(set.Epoch, found[0].TargetEpoch()); err != nil {
			return validation.Of(validation.Ignore, err)
		}
		break
	}
	if err := set.Err(); err != nil {
		return validation.Result{}, err
	}
	return validation.Result{Action: validation.Accept}, nil
}

// errSetEvicted is that newer sets have replaced that of a ballot since it was weighed.
var errSetEvicted = errors.New("the active set was evicted")

// retainTx retains the sets of ballots that are about to be stored, and returns the weights that these have found.
// Peers cannot validate a ballot without its set, and hare's committee may depend on it.
func (e *Engine) retainTx(ctx context.Context, tx db.Queries, batch []*entry) (map[wire.Hash32]uint64, error) {
	var hashes []wire.Hash32
	var last wire.LayerID
	weights := make(map[wire.Hash32]uint64)
	for _, en := range batch {
		if b := en.row.Decoded; b.EpochData != nil {
			hashes, last = append(hashes, b.EpochData.ActiveSetHash), max(last, b.Layer)
			if en.setWeight != nil {
				weights[b.EpochData.ActiveSetHash] = *en.setWeight
			}
		}
	}
	absent, err := tx.RetainActiveSets(ctx, hashes, e.params.Epoch(last))
	for _, en := range batch {
		data := en.row.Decoded.EpochData
		en.setAbsent = data != nil && slices.Contains(absent, data.ActiveSetHash)
		if en.setAbsent && en.setWeight != nil {
			return nil, errSetEvicted
		}
	}
	for hash, weight := range weights {
		if err == nil {
			err = tx.InsertSetWeight(ctx, db.SetWeight{Set: hash, Weight: weight})
		}
	}
	return weights, err
}
