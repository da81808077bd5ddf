package db

import (
	"bytes"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Transaction is a transaction to be stored.
type Transaction struct {
	ID  wire.TransactionID
	Raw []byte
	// Received is in nanoseconds since 1970.
	Received int64
	// Submitted reports whether a local client submitted it.
	Submitted bool
	// Header is nil if the transaction was not verified.
	Header *wire.TxHeader
}

// StoreTransactionsTx stores transactions, each once. A transaction that is stored
// without a header gets it. Ids must be unique.
// It returns those that it has written; of concurrent callers, only one writes a transaction.
func StoreTransactionsTx(ctx context.Context, tx pgx.Tx, txs []Transaction) (map[wire.TransactionID]bool, error) {
	if len(txs) == 0 {
		return nil, nil
	}
	// One order for all writers, so that they cannot deadlock.
	txs = slices.Clone(txs)
	slices.SortFunc(txs, func(a, b Transaction) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	// These columns are NULL for a transaction without a header.
	headers := make([][]byte, len(txs))
	principals := make([][]byte, len(txs))
	nonces := make([]*int64, len(txs))
	for i := range txs {
		if header := txs[i].Header; header != nil {
			headers[i] = codec.MustEncode(header)
			principals[i] = header.Principal[:]
			nonces[i] = new(int64(header.Nonce))
		}
	}
	return store.Set[wire.TransactionID](ctx, tx, statement("store_transactions"), pgx.StrictNamedArgs{
		"ids":        slicesx.Map(txs, func(t *Transaction) []byte { return t.ID[:] }),
		"raw":        slicesx.Map(txs, func(t *Transaction) []byte { return t.Raw }),
		"received":   slicesx.Map(txs, func(t *Transaction) int64 { return t.Received }),
		"submitted":  slicesx.Map(txs, func(t *Transaction) bool { return t.Submitted }),
		"headers":    headers,
		"principals": principals,
		"nonces":     nonces,
	})
}

// AwaitWriters returns when the commits that have begun are visible or have failed.
func AwaitWriters(ctx context.Context, d *store.DB) error {
	_, err := d.Exec(ctx, statement("await_writers"))
	return err
}

// Known describes a stored transaction.
type Known struct {
	Stored    mempool.Stored
	Submitted bool
}

// KnownTransactions looks up transactions; the result has no entry for those that are not
// stored.
func KnownTransactions(
	ctx context.Context, q store.Querier, ids []wire.TransactionID,
) (map[wire.TransactionID]Known, error) {
	out := make(map[wire.TransactionID]Known)
	var header, submitted, applied bool
	return out, store.Query[wire.TransactionID](ctx, q, statement("transaction_states"), ids).
		Into(func(id *wire.TransactionID) []any { return []any{id, &header, &submitted, &applied} }).
		Each(func(id wire.TransactionID) { out[id] = Known{storedAs(header, applied), submitted} })
}

func storedAs(header, applied bool) mempool.Stored {
	switch {
	case applied:
		return mempool.Applied
	case header:
		return mempool.WithHeader
	}
	return mempool.Raw
}

// LoadTransactions reads transactions for execution into out, which is parallel to ids. A
// transaction that is not stored gets no raw bytes.
func LoadTransactions(ctx context.Context, q store.Querier, ids []wire.TransactionID, out []executor.StoredTx) error {
	indices := make(map[wire.TransactionID]int, len(ids))
	for i, id := range ids {
		indices[id] = i
	}
	var id wire.TransactionID
	return store.Query[executor.StoredTx](ctx, q, statement("load_transactions"), ids).
		Into(func(s *executor.StoredTx) []any { return []any{&id, &s.Raw, &s.Verified, &s.Applied} }).
		Each(func(t executor.StoredTx) { out[indices[id]] = t })
}
