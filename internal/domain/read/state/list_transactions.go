package state

import (
	"bytes"
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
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
	status, err := readListStatus(ctx, q)
	if err != nil {
		return nil, err
	}
	list := executedList{layers: f.layers(), descending: p.Descending}
	if f.Address != nil {
		list.address = string(f.Address[:])
	}
	executed := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return list.cached(ctx, q, status, p.Cursors.executed, limit, offset)
		},
		count: counted(ctx, q, statement("count_executed"), list.layers.From, list.layers.To, nil),
	}
	waiting := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, statement("list_waiting"), limit, offset)
		},
		count: counted(ctx, q, statement("count_waiting")),
	}
	onlyExecuted := f.From != nil || f.To != nil || f.Address != nil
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
	address    string
	descending bool
}

// cached reads a page, starting at the nearest cached cursor.
func (l executedList) cached(
	ctx context.Context, q store.Querier, status listStatus, cursors *pagecache.Cursors[executedList, cursor],
	limit, offset int64,
) ([]Transaction, error) {
	if l.address != "" && status.lateExecuted {
		return l.after(ctx, q, status, nil, limit, offset)
	}
	key := func(t *Transaction) cursor { return cursor{t.Result.Layer, bytes.Clone(t.ID[:])} }
	return pagecache.Read(cursors, l, status.version, offset, key,
		func(after *cursor, skip int64) ([]Transaction, error) {
			return l.after(ctx, q, status, after, limit, skip)
		})
}

// after reads a page after a cursor; nil is the start of the list. For an account it joins the table
// for lists with the results of later layers; then the offset is from the start.
func (l executedList) after(
	ctx context.Context, q store.Querier, status listStatus, after *cursor, limit, offset int64,
) ([]Transaction, error) {
	resultsSQL := statement("list_executed_asc")
	touchesSQL := statement("list_touched_asc")
	if l.descending {
		resultsSQL = statement("list_executed_desc")
		touchesSQL = statement("list_touched_desc")
	}
	layer, id := after.args()
	read := func(sql string, from int64, address []byte) part[Transaction] {
		return part[Transaction]{page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, sql, pgx.StrictNamedArgs{
				"from": from, "to": int64(l.layers.To), "address": address,
				"after_layer": layer, "after_id": id, "limit": limit, "offset": offset,
			})
		}}
	}
	from := int64(l.layers.From)
	if l.address == "" {
		return read(resultsSQL, from, nil).page(limit, offset)
	}
	address := []byte(l.address)
	listed := read(touchesSQL, from, address)
	if !status.lateExecuted {
		return listed.page(limit, offset)
	}
	since := max(from, status.listed+1)
	late := read(resultsSQL, since, address)
	listed.count = counted(ctx, q, statement("count_touched"), from, l.layers.To, address)
	late.count = counted(ctx, q, statement("count_executed"), since, l.layers.To, address)
	if l.descending {
		return joined(limit, offset, late, listed)
	}
	return joined(limit, offset, listed, late)
}

func transactions(ctx context.Context, q store.Querier, sql string, args ...any) ([]Transaction, error) {
	return store.Query[Transaction](ctx, q, sql, append([]any{pgx.QueryExecModeCacheDescribe}, args...)...).All()
}
