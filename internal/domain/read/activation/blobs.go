package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// ATXBlobs reads ATXs by id. The ATXs of a checkpoint have no bytes and are omitted.
func ATXBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("atx_blobs"), ids, r)
}

// PoETBlobs reads PoET proofs by reference.
func PoETBlobs(ctx context.Context, q store.Querier, refs [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("poet_blobs"), refs, r)
}

// ProofBlobs reads malfeasance proofs by identity.
func ProofBlobs(ctx context.Context, q store.Querier, nodes [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("proof_blobs"), nodes, r)
}
