package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertProposal stores a proposal for peers; a known one does not change.
func (q queries) InsertProposal(ctx context.Context, id wire.ProposalID, layer wire.LayerID, blob []byte) error {
	return exec(ctx, q, "store proposal", insertProposalSQL, id[:], int64(layer), blob)
}

// Proposals reads the encoded proposals of a layer, ascending by id.
func (q queries) Proposals(ctx context.Context, layer wire.LayerID) ([][]byte, error) {
	return store.Collect(ctx, q, "proposals", func(b *[]byte) []any { return []any{b} }, proposalsSQL, int64(layer))
}

// DeleteProposals deletes the proposals of layers before one.
func (q queries) DeleteProposals(ctx context.Context, layer wire.LayerID) error {
	return exec(ctx, q, "delete proposals", deleteProposalsSQL, int64(layer))
}
