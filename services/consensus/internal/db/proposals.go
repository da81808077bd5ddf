package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Proposal is a row of proposals.
type Proposal struct {
	ID    wire.ProposalID
	Layer wire.LayerID
	Blob  []byte
}

// InsertProposals stores proposals for peers; known ones do not change.
func (q queries) InsertProposals(ctx context.Context, rows ...Proposal) error {
	return store.Exec(ctx, q, statement("insert_proposals"),
		slicesx.Map(rows, func(r *Proposal) []byte { return r.ID[:] }),
		slicesx.Map(rows, func(r *Proposal) int64 { return int64(r.Layer) }),
		slicesx.Map(rows, func(r *Proposal) []byte { return r.Blob }))
}

// Proposals reads the encoded proposals of a layer, ascending by id.
func (q queries) Proposals(ctx context.Context, layer wire.LayerID) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("proposals"), layer).All()
}

// DeleteProposals deletes the proposals of layers before one.
func (q queries) DeleteProposals(ctx context.Context, layer wire.LayerID) error {
	return store.Exec(ctx, q, statement("delete_proposals"), layer)
}
