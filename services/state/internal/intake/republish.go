package intake

import (
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxRepublished limits one call of Republish to about one full block of mainnet.
const maxRepublished = 3000

// Republish publishes those transactions of local clients again that have been pending for some time, the oldest first.
// Gossip can lose a message, and a node without identities has no proposal that would bring it to the network.
func (t *Transactions) Republish(ctx context.Context, pendingFor time.Duration) error {
	ids := overdue(t.Pool.Local(), t.Now().Add(-pendingFor))
	if len(ids) == 0 {
		return nil
	}
	rows, err := state.TransactionsByID(ctx, t.DB, ids)
	if err != nil {
		return err
	}
	slices.SortFunc(rows, func(a, b state.Transaction) int { return cmp.Compare(a.Received, b.Received) })
	messages := make([]contract.Outgoing, len(rows))
	for i := range rows {
		if messages[i], err = contract.GossipOut(contract.TopicTransaction).Outgoing(rows[i].Raw); err != nil {
			return err
		}
	}
	defer t.Notify()
	return store.InTx(ctx, t.DB, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, messages...) })
}

// overdue returns at most maxRepublished of the transactions that were received before a time. It takes the accounts in
// a random order, so that stuck ones cannot starve the others, and keeps the order of nonces in each account.
func overdue(txs []*mempool.Tx, before time.Time) []wire.TransactionID {
	txs = slices.DeleteFunc(txs, func(tx *mempool.Tx) bool { return tx.Received >= before.UnixNano() })
	seed := maphash.MakeSeed()
	rank := func(tx *mempool.Tx) uint64 { return maphash.Comparable(seed, tx.Header.Principal) }
	slices.SortStableFunc(txs, func(a, b *mempool.Tx) int { return cmp.Compare(rank(a), rank(b)) })
	txs = txs[:min(len(txs), maxRepublished)]
	return slicesx.Map(txs, func(tx **mempool.Tx) wire.TransactionID { return (*tx).ID })
}
