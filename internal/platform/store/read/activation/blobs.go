package activation

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/blob"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of what peers request.
var (
	epochIDsSQL   = statement("epoch_ids")
	atxBlobsSQL   = statement("atx_blobs")
	poetBlobsSQL  = statement("poet_blobs")
	proofBlobsSQL = statement("proof_blobs")
)

// EpochIDs reads the ids of all ATXs published in an epoch, in no order.
func EpochIDs(ctx context.Context, q store.Querier, publish wire.EpochID) ([]wire.ATXID, error) {
	rows, err := q.Query(ctx, epochIDsSQL, int64(publish))
	if err != nil {
		return nil, fmt.Errorf("read ids of epoch %d: %w", publish, err)
	}
	var out []wire.ATXID
	var id []byte
	if _, err = pgx.ForEachRow(rows, []any{&id}, func() error {
		out = append(out, wire.ATXID(id))
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read ids of epoch %d: %w", publish, err)
	}
	return out, nil
}

// ATXBlobs reads ATXs by id. Those of a checkpoint have no bytes and are omitted.
func ATXBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, atxBlobsSQL, ids, r)
}

// PoETBlobs reads PoET proofs by reference.
func PoETBlobs(ctx context.Context, q store.Querier, refs [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, poetBlobsSQL, refs, r)
}

// ProofBlobs reads malfeasance proofs by identity.
func ProofBlobs(ctx context.Context, q store.Querier, nodes [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, proofBlobsSQL, nodes, r)
}
