package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Result is the result of an executed transaction.
type Result struct {
	ID     wire.TransactionID
	Header wire.TxHeader
	Result wire.TransactionResult
}

// ResultsBetween reads the results of the layers from to to, both included, ascending by layer and id.
func ResultsBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Result, error) {
	return store.Query[Result](ctx, q, statement("results_between"), from, to).All()
}

// Transaction is a stored transaction with its result.
type Transaction struct {
	ID  wire.TransactionID
	Raw []byte
	// Received is in nanoseconds since 1970.
	Received int64
	// Header is nil until the transaction is verified.
	Header *wire.TxHeader
	// Result is nil until it is executed.
	Result *wire.TransactionResult
}

// TransactionsByID reads transactions by id, in any order. Unknown ones are omitted.
func TransactionsByID(ctx context.Context, q store.Querier, ids []wire.TransactionID) ([]Transaction, error) {
	return store.Query[Transaction](ctx, q, statement("transactions_by_id"), ids).All()
}

// BlockBodies reads encoded blocks by id. Unknown ones are omitted.
func BlockBodies(ctx context.Context, q store.Querier, ids []wire.BlockID) (map[wire.BlockID][]byte, error) {
	return store.Map[wire.BlockID, []byte](ctx, q, statement("block_bodies"), ids)
}

// PendingOf reads the ids of an account's transactions from its next nonce on, ascending by nonce.
func PendingOf(ctx context.Context, q store.Querier, a wire.Address, nextNonce uint64, limit int) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("pending_of"), a, nextNonce, limit).All()
}
