package fetchstore

import (
	"cmp"
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ForPeers is With for the request of a peer. It refuses the lists of pruned history with fetch.ErrPruned: a list of
// ATXs would promise bodies that are gone, and an empty list of ballots would claim that the layer had none.
func (s *Store) ForPeers(ctx context.Context) fetch.Store { return retained{&request{s, ctx}} }

type retained struct{ *request }

// EpochATXs implements fetch.Store.
func (r retained) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	if pruned, err := activation.Pruned(r.ctx, r.db, publish); pruned || err != nil {
		return fetch.IDs{}, cmp.Or(err, fetch.ErrPruned)
	}
	return r.request.EpochATXs(publish)
}

// Ballots implements fetch.Store. It checks afterwards, because the layer may be pruned while it is read.
func (r retained) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	ids, err := r.request.Ballots(layer)
	if err != nil {
		return nil, err
	}
	if pruned, err := consensus.Pruned(r.ctx, r.db, layer); pruned || err != nil {
		return nil, cmp.Or(err, fetch.ErrPruned)
	}
	return ids, nil
}
