package db

import (
	"context"

	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertProposal stores a proposal for peers; a known one does not change.
func (q queries) InsertProposal(ctx context.Context, id wire.ProposalID, layer wire.LayerID, blob []byte) error {
	return exec(ctx, q, "store proposal", insertProposalSQL, id[:], int64(layer), blob)
}

// DeleteProposals deletes the proposals of layers before one.
func (q queries) DeleteProposals(ctx context.Context, layer wire.LayerID) error {
	return exec(ctx, q, "delete proposals", deleteProposalsSQL, int64(layer))
}
