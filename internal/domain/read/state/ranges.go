package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// TransactionIDsBetween reads a few ids between two that share their first bytes, both included.
func TransactionIDsBetween(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("transactions_with_prefix"), first, last).All()
}

// BlockIDsBetween is TransactionIDsBetween for blocks.
func BlockIDsBetween(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("blocks_with_prefix"), first, last).All()
}

// AddressesBetween is TransactionIDsBetween for accounts.
func AddressesBetween(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("accounts_with_prefix"), first, last).All()
}
