package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// BlockBlobs reads blocks by id.
func BlockBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("block_blobs"), ids, r)
}

// TransactionBlobs reads raw transactions by id.
func TransactionBlobs(ctx context.Context, q store.Querier, ids [][]byte, r blob.Range) ([]blob.Part, error) {
	return blob.Read(ctx, q, statement("transaction_blobs"), ids, r)
}
