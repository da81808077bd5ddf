package fetchstore

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Store reads the rows of all services. It is safe for concurrent use.
type Store struct {
	db store.Querier
	// counting has an element while a list is counted. That reads the whole list, however little of it the
	// peer then receives, so that all peers together get one core of the database for it.
	counting chan struct{}
}

// New returns a store. db may read all tables.
func New(db store.Querier) *Store { return &Store{db: db, counting: make(chan struct{}, 1)} }

// With returns the store for one request, whose queries end with ctx.
func (s *Store) With(ctx context.Context) fetch.Store { return &request{s, ctx} }

// request implements fetch.Store.
type request struct {
	*Store
	ctx context.Context //nolint:containedctx // of the request
}

// EpochATXs implements fetch.Store.
func (r *request) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	return r.list(func() (activation.List, error) { return activation.EpochIDs(r.ctx, r.db, publish) })
}

// MaliciousIDs implements fetch.Store.
func (r *request) MaliciousIDs() (fetch.IDs, error) {
	return r.list(func() (activation.List, error) { return activation.ProvenIDs(r.ctx, r.db) })
}

func (r *request) list(count func() (activation.List, error)) (fetch.IDs, error) {
	select {
	case r.counting <- struct{}{}:
		defer func() { <-r.counting }()
	case <-r.ctx.Done():
		return fetch.IDs{}, r.ctx.Err()
	}
	l, err := count()
	return fetch.IDs{Count: l.Count, Pieces: l.Pages(r.ctx, r.db, fetch.IDsAtOnce)}, err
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
	return slicesx.Map(rows, func(c *consensus.Certificate) fetch.CertificateRow {
		return fetch.CertificateRow(*c)
	}), err
}

// Certificate implements fetch.Store.
func (r *request) Certificate(layer wire.LayerID, block wire.BlockID) ([]byte, error) {
	return consensus.CertificateBlob(r.ctx, r.db, layer, block)
}
