package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PendingOf reads the ids of an account's transactions from its next nonce on, ascending by nonce.
func PendingOf(ctx context.Context, q store.Querier, a wire.Address, nextNonce uint64, limit int) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("pending_of"), a, nextNonce, limit).All()
}
