package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LayerBallots reads the ids of at most limit ballots of a layer.
func LayerBallots(ctx context.Context, q store.Querier, layer wire.LayerID, limit int) ([]wire.BallotID, error) {
	return store.Query[wire.BallotID](ctx, q, statement("layer_ballots"), layer, limit).All()
}

// BallotBlobs reads ballots by id.
func BallotBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("ballot_blobs"), ids, r)
}

// ProposalBlobs reads proposals of the last layers by id.
func ProposalBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("proposal_blobs"), ids, r)
}
