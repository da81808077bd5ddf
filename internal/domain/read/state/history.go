package state

import (
	"cmp"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PrincipalTransaction is a transaction of a principal.
type PrincipalTransaction struct {
	ID     wire.TransactionID
	Header wire.TxHeader
	// Layer is 0 while it is not executed.
	Layer    wire.LayerID
	received int64
}

// TransactionsOfPrincipal reads a page of the transactions of an account that were executed in some layers, or are not
// executed, and the number of all these. They ascend by nonce and layer, with those that are not executed last. It
// needs several queries: run it in a repeatable-read transaction.
func TransactionsOfPrincipal(
	ctx context.Context, q store.Querier, a wire.Address, layers Range, limit, offset int64,
) (page []PrincipalTransaction, total int64, _ error) {
	status, err := readListStatus(ctx, q)
	if err != nil {
		return nil, 0, err
	}
	unlisted, err := ofPrincipal(ctx, q, statement("unlisted_of_principal"), a, layers.From, layers.To, status.listed)
	if err != nil {
		return nil, 0, err
	}
	sent := countedList{executedOfPrincipal, string(a[:])}
	if total, err = sent.count(ctx, q, layers); err != nil {
		return nil, 0, err
	}
	// The nonces of the listed transactions ascend with their layers, while an unlisted one may belong anywhere.
	mayBeUnlisted := min(offset, int64(len(unlisted)))
	if offset, err = sent.seek(ctx, q, &layers, Page{Offset: offset - mayBeUnlisted}); err != nil {
		return nil, 0, err
	}
	offset += mayBeUnlisted
	listed, err := ofPrincipal(ctx, q, statement("listed_of_principal"), a, layers.From, layers.To, offset+limit)
	if err != nil {
		return nil, 0, err
	}
	page = slices.Concat(listed, unlisted)
	slices.SortFunc(page, byNonce)
	page = page[min(offset, int64(len(page))):]
	return page[:min(limit, int64(len(page)))], total + int64(len(unlisted)), nil
}

func ofPrincipal(ctx context.Context, q store.Querier, sql string, args ...any) ([]PrincipalTransaction, error) {
	return store.Query[PrincipalTransaction](ctx, q, sql, append([]any{pgx.QueryExecModeCacheDescribe}, args...)...).
		Into(func(p *PrincipalTransaction) []any { return []any{&p.ID, &p.Header, &p.Layer, &p.received} }).All()
}

func byNonce(a, b PrincipalTransaction) int {
	return cmp.Or(
		cmp.Compare(a.Header.Nonce, b.Header.Nonce),
		cmp.Compare(a.Layer-1, b.Layer-1), // 0 wraps around and is last
		cmp.Compare(a.received, b.received),
		slices.Compare(a.ID[:], b.ID[:]),
	)
}

// ResultsPage reads executed transactions of the layers from to to, both included, ascending by layer
// and id. It starts after an id in the first layer; zero is the start of that layer. With an account
// it returns only transactions that touched it; this needs several queries: run it in a
// repeatable-read transaction.
func ResultsPage(
	ctx context.Context, q store.Querier, account *wire.Address, from, to wire.LayerID,
	after wire.TransactionID, limit int,
) ([]Transaction, error) {
	list := executedList{layers: Range{from, to}}
	var last *cursor
	if after != (wire.TransactionID{}) {
		last = &cursor{from, after[:]}
	}
	if account == nil {
		return list.after(ctx, q, listStatus{}, last, int64(limit), 0)
	}
	list.address = account[:]
	status, err := readListStatus(ctx, q)
	if err != nil {
		return nil, err
	}
	return list.after(ctx, q, status, last, int64(limit), 0)
}

// BlockMembers reads the transactions in the stored blocks of a layer.
func BlockMembers(ctx context.Context, q store.Querier, layer wire.LayerID) (map[wire.TransactionID]struct{}, error) {
	out := make(map[wire.TransactionID]struct{})
	return out, store.Query[wire.InnerBlock](ctx, q, statement("block_members"), layer).Each(func(b wire.InnerBlock) {
		for _, id := range b.TxIDs {
			out[id] = struct{}{}
		}
	})
}

// AppliedBetween reads the applied layers from from to to, both included.
func AppliedBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Applied, error) {
	return store.Query[Applied](ctx, q, statement("applied_between"), from, to).All()
}
