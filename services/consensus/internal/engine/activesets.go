package engine

import (
	"cmp"
	"context"
	"errors"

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
	defer e.sets.arrived()
	if err := e.deps.DB.InsertActiveSet(ctx, set, peer, r.All); err != nil {
		return validation.Result{}, cmp.Or(r.Err(), err)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// namedSets returns the sets of those ballots that are the first in their slot, or the first equivocation of their
// identity. An identity can sign any number of further ballots, each with a set of 173 MB that it invents.
func namedSets(batch []*entry, first map[slot]*wire.Ballot) (hashes []wire.Hash32) {
	for _, en := range batch {
		b := en.row.Decoded
		if b.EpochData != nil && (first[slotOf(b)] == b || en.proof != nil) {
			hashes = append(hashes, b.EpochData.ActiveSetHash)
		}
	}
	return hashes
}
