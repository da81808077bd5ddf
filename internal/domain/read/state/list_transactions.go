package state

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// TransactionFilter filters transactions. Nil fields match all.
type TransactionFilter struct {
	// From and To are the first and last layer. They exclude transactions without a layer.
	From, To *wire.LayerID
	// IDs may have any length; an ID of a wrong length matches nothing.
	IDs [][]byte
	// Address matches transactions whose execution touched the account.
	Address *wire.Address
}

func (f *TransactionFilter) layers() Range {
	r := Everything()
	if f.From != nil {
		r.From = *f.From
	}
	if f.To != nil {
		r.To = *f.To
	}
	return r
}

// ListTransactions lists transactions by layer, starting with those without one, and ascending by id
// within a layer. It needs several queries: run it in a repeatable-read transaction.
func ListTransactions(ctx context.Context, q store.Querier, f TransactionFilter, p Page) ([]Transaction, error) {
	if f.IDs != nil {
		return listChosen(ctx, q, f, p)
	}
	list := executedList{layers: f.layers(), descending: p.Descending}
	if f.Address != nil {
		status, err := readListStatus(ctx, q)
		if err != nil {
			return nil, err
		}
		list.address = f.Address[:]
		return list.after(ctx, q, status, nil, p.Limit, p.Offset)
	}
	executed := list.countedPart(ctx, q, nil)
	waiting := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, statement("list_waiting"), limit, offset)
		},
		count: counted(ctx, q, statement("count_waiting")),
	}
	onlyExecuted := f.From != nil || f.To != nil
	switch {
	case onlyExecuted:
		return executed.page(p.Limit, p.Offset)
	case p.Descending:
		return joined(p.Limit, p.Offset, executed, waiting)
	}
	return joined(p.Limit, p.Offset, waiting, executed)
}

// listChosen is ListTransactions for a filter with IDs.
func listChosen(ctx context.Context, q store.Querier, f TransactionFilter, p Page) ([]Transaction, error) {
	sql := statement("list_chosen_asc")
	if p.Descending {
		sql = statement("list_chosen_desc")
	}
	return transactions(ctx, q, sql, pgx.StrictNamedArgs{
		"ids": f.IDs, "from": f.From, "to": f.To, "address": f.Address, "limit": p.Limit, "offset": p.Offset,
	})
}

// executedList identifies a list of executed transactions of some layers: all of them, or only those that touched an
// account.
type executedList struct {
	layers     Range
	address    []byte
	descending bool
}

// after reads a page after a cursor, or without one at an offset. For an account it joins the table for lists with the
// results of later layers.
func (l executedList) after(
	ctx context.Context, q store.Querier, status listStatus, after *cursor, limit, offset int64,
) ([]Transaction, error) {
	listed := l.countedPart(ctx, q, after)
	if l.address == nil || !status.lateExecuted {
		return listed.page(limit, offset)
	}
	l.layers.From = max(l.layers.From, wire.LayerID(status.listed+1))
	late := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, l.resultsSQL(), l.args(after, limit, offset))
		},
		count: counted(ctx, q, statement("count_late_executed"), l.layers.From, l.layers.To, l.address),
	}
	if l.descending {
		return joined(limit, offset, late, listed)
	}
	return joined(limit, offset, listed, late)
}

// countedPart is the whole list. For an account it lacks the layers that are not listed yet.
func (l executedList) countedPart(ctx context.Context, q store.Querier, after *cursor) part[Transaction] {
	counts := countedList{name: allExecuted}
	sql := l.resultsSQL()
	if l.address != nil {
		counts = countedList{executedWithAccount, string(l.address)}
		sql = l.touchesSQL()
	}
	return part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			rest := l
			offset, err := counts.seek(ctx, q, &rest.layers, Page{Offset: offset, Descending: l.descending})
			if err != nil {
				return nil, err
			}
			return transactions(ctx, q, sql, rest.args(after, limit, offset))
		},
		count: func() (int64, error) { return counts.count(ctx, q, l.layers) },
	}
}

func (l executedList) resultsSQL() string {
	if l.descending {
		return statement("list_executed_desc")
	}
	return statement("list_executed_asc")
}

func (l executedList) touchesSQL() string {
	if l.descending {
		return statement("list_touched_desc")
	}
	return statement("list_touched_asc")
}

func (l executedList) args(after *cursor, limit, offset int64) pgx.StrictNamedArgs {
	layer, id := after.args()
	return pgx.StrictNamedArgs{
		"from": int64(l.layers.From), "to": int64(l.layers.To), "address": l.address,
		"after_layer": layer, "after_id": id, "limit": limit, "offset": offset,
	}
}

func transactions(ctx context.Context, q store.Querier, sql string, args ...any) ([]Transaction, error) {
	return store.Query[Transaction](ctx, q, sql, append([]any{pgx.QueryExecModeCacheDescribe}, args...)...).All()
}
