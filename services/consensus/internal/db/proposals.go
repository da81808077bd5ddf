package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertProposal stores a proposal for peers; a known one does not change.
func InsertProposal(ctx context.Context, q store.Execer, id wire.ProposalID, layer wire.LayerID, blob []byte) error {
	return exec(ctx, q, "store proposal", insertProposalSQL, id[:], int64(layer), blob)
}

// DeleteProposals deletes the proposals of layers before one.
func DeleteProposals(ctx context.Context, q store.Execer, layer wire.LayerID) error {
	return exec(ctx, q, "delete proposals", deleteProposalsSQL, int64(layer))
}
