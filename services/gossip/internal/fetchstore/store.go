package fetchstore

import (
	"context"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store/read/consensus"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Store reads the rows of all services. It is safe for concurrent use.
type Store struct {
	db        store.Querier
	epochs    epochs
	malicious *list[wire.NodeID]
}

// New returns a store. db may read all tables.
func New(db store.Querier) *Store { return &Store{db: db, malicious: newList[wire.NodeID]()} }

// With returns the store for one request, whose queries end with ctx.
func (s *Store) With(ctx context.Context) fetch.Store { return &request{s, ctx} }

// request implements fetch.Store.
type request struct {
	*Store
	ctx context.Context //nolint:containedctx // of the request
}

// EpochATXs implements fetch.Store.
func (r *request) EpochATXs(publish wire.EpochID) ([]wire.ATXID, error) {
	return r.epochs.list(publish).get(r.ctx, func() ([]wire.ATXID, error) {
		return activation.EpochIDs(r.ctx, r.db, publish)
	})
}

// MaliciousIDs implements fetch.Store.
func (r *request) MaliciousIDs() ([]wire.NodeID, error) {
	return r.malicious.get(r.ctx, func() ([]wire.NodeID, error) {
		ids, err := activation.MaliciousIDs(r.ctx, r.db)
		return slices.Collect(maps.Keys(ids)), err
	})
}

// Ballots implements fetch.Store.
func (r *request) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	return consensus.LayerBallots(r.ctx, r.db, layer, wire.MaxLayerBallots)
}

// AggregatedHashes implements fetch.Store.
func (r *request) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return consensus.AggregatedHashesOf(r.ctx, r.db, layers)
}

// Certificates implements fetch.Store.
func (r *request) Certificates(layer wire.LayerID) ([]fetch.CertificateRow, error) {
	rows, err := consensus.Certificates(r.ctx, r.db, layer)
	return store.Column(rows, func(c *consensus.Certificate) fetch.CertificateRow {
		return fetch.CertificateRow(*c)
	}), err
}

// Certificate implements fetch.Store.
func (r *request) Certificate(layer wire.LayerID, block wire.BlockID) ([]byte, error) {
	return consensus.CertificateBlob(r.ctx, r.db, layer, block)
}
