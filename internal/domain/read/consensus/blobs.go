package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of what peers request.
var (
	layerBallotsSQL  = statement("layer_ballots")
	ballotBlobsSQL   = statement("ballot_blobs")
	proposalBlobsSQL = statement("proposal_blobs")
)

// LayerBallots reads the ids of at most limit ballots of a layer.
func LayerBallots(ctx context.Context, q store.Querier, layer wire.LayerID, limit int) ([]wire.BallotID, error) {
	rows, err := q.Query(ctx, layerBallotsSQL, int64(layer), limit)
	if err != nil {
		return nil, fmt.Errorf("read ballots of layer %d: %w", layer, err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (wire.BallotID, error) {
		var id []byte
		if err := row.Scan(&id); err != nil {
			return wire.BallotID{}, err
		}
		return wire.BallotID(id), nil
	})
	if err != nil {
		return nil, fmt.Errorf("read ballots of layer %d: %w", layer, err)
	}
	return out, nil
}

// BallotBlobs reads ballots by id.
func BallotBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, ballotBlobsSQL, ids, r)
}

// ProposalBlobs reads proposals of the last layers by id.
func ProposalBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, proposalBlobsSQL, ids, r)
}
