package state

import (
	"context"
	_ "embed"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed pending_of.sql
var pendingOfSQL string

// PendingOf reads the ids of an account's transactions from its next nonce on, ascending by nonce.
func PendingOf(ctx context.Context, q store.Querier, a wire.Address, nextNonce uint64, limit int) ([][]byte, error) {
	return store.Collect(ctx, q, "pending transactions", func(id *[]byte) []any { return []any{id} }, pendingOfSQL, a[:], int64(nextNonce), limit)
}
