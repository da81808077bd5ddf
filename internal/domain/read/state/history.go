package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of the history for users.
var (
	principalTransactionsSQL = statement("principal_transactions")
	blockMembersSQL          = statement("block_members")
	appliedBetweenSQL        = statement("applied_between")
)

// PrincipalTransaction is a transaction of a principal.
type PrincipalTransaction struct {
	ID     wire.TransactionID
	Header wire.TxHeader
	// Layer is 0 while it is not executed.
	Layer    wire.LayerID
	received int64
}

// TransactionsOfPrincipal reads the transactions of an account that were executed in the layers from
// to to, both included, or are not executed; ascending by nonce and layer, with those that are not
// executed last. It needs two queries: run it in a repeatable-read transaction.
func TransactionsOfPrincipal(
	ctx context.Context, q store.Querier, a wire.Address, from, to wire.LayerID,
) ([]PrincipalTransaction, error) {
	now, err := readMoment(ctx, q)
	if err != nil {
		return nil, err
	}
	rows, err := q.Query(ctx, principalTransactionsSQL, pgx.QueryExecModeCacheDescribe, a[:], int64(from), int64(to),
		now.listed)
	if err != nil {
		return nil, fmt.Errorf("read transactions of a principal: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (t PrincipalTransaction, err error) {
		var id, header []byte
		var layer int64
		if err = row.Scan(&id, &header, &layer, &t.received); err != nil {
			return t, err
		}
		t.ID, t.Layer = wire.TransactionID(id), wire.LayerID(layer)
		return t, codec.Decode(header, &t.Header)
	})
	if err != nil {
		return nil, fmt.Errorf("read transactions of a principal: %w", err)
	}
	slices.SortFunc(out, func(a, b PrincipalTransaction) int {
		return cmp.Or(
			cmp.Compare(a.Header.Nonce, b.Header.Nonce),
			cmp.Compare(a.Layer-1, b.Layer-1), // 0 wraps around and is last
			cmp.Compare(a.received, b.received),
			slices.Compare(a.ID[:], b.ID[:]),
		)
	})
	return out, nil
}

// ResultsPage reads executed transactions of the layers from to to, both included, ascending by layer
// and id. It starts after an id in the first layer; zero is the start of that layer. With an account
// it returns only transactions that touched it; this needs several queries: run it in a
// repeatable-read transaction.
func ResultsPage(
	ctx context.Context, q store.Querier, account *wire.Address, from, to wire.LayerID,
	after wire.TransactionID, limit int,
) ([]Transaction, error) {
	l := executedList{layers: Range{from, to}}
	var last *place
	if after != (wire.TransactionID{}) {
		last = &place{from, after[:]}
	}
	if account == nil {
		return l.after(ctx, q, moment{}, last, int64(limit), 0)
	}
	l.address = string(account[:])
	now, err := readMoment(ctx, q)
	if err != nil {
		return nil, err
	}
	return l.after(ctx, q, now, last, int64(limit), 0)
}

// BlockMembers reads the transactions in the stored blocks of a layer.
func BlockMembers(ctx context.Context, q store.Querier, layer wire.LayerID) (map[wire.TransactionID]struct{}, error) {
	rows, err := q.Query(ctx, blockMembersSQL, int64(layer))
	if err != nil {
		return nil, fmt.Errorf("read members of blocks: %w", err)
	}
	out := make(map[wire.TransactionID]struct{})
	var blob []byte
	_, err = pgx.ForEachRow(rows, []any{&blob}, func() error {
		var block wire.InnerBlock
		if err := codec.Decode(blob, &block); err != nil {
			return err
		}
		for _, id := range block.TxIDs {
			out[id] = struct{}{}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read members of blocks: %w", err)
	}
	return out, nil
}

// AppliedBetween reads the applied layers from from to to, both included.
func AppliedBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Applied, error) {
	return applied(ctx, q, appliedBetweenSQL, int64(from), int64(to))
}
