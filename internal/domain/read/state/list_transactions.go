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
	// IDs may have any length; those of a wrong length match nothing.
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
		return transactions(ctx, q, statement("list_chosen"), f.IDs, f.From, f.To, f.Address, p.Limit, p.Offset,
			p.Descending)
	}
	now, err := readMoment(ctx, q)
	if err != nil {
		return nil, err
	}
	l := executedList{layers: f.layers(), descending: p.Descending}
	if f.Address != nil {
		l.address = string(f.Address[:])
	}
	executed := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return l.cached(ctx, q, now, p.Cursors.executed, limit, offset)
		},
		count: counted(ctx, q, statement("count_executed"), l.layers.From, l.layers.To, nil),
	}
	waiting := part[Transaction]{
		page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, statement("list_waiting"), limit, offset)
		},
		count: counted(ctx, q, statement("count_waiting")),
	}
	switch {
	case f.From != nil || f.To != nil || f.Address != nil:
		return executed.page(p.Limit, p.Offset)
	case p.Descending:
		return joined(p.Limit, p.Offset, executed, waiting)
	}
	return joined(p.Limit, p.Offset, waiting, executed)
}

// executedList identifies a list of executed transactions of some layers: all, or those of an account.
type executedList struct {
	layers     Range
	address    string
	descending bool
}

// cached reads a page, starting at the nearest cached cursor.
func (l executedList) cached(
	ctx context.Context, q store.Querier, now moment, cursors *pagecache.Cursors[executedList, place],
	limit, offset int64,
) ([]Transaction, error) {
	if l.address != "" && now.lateExecuted {
		return l.after(ctx, q, now, nil, limit, offset)
	}
	key := func(t *Transaction) place { return place{t.Result.Layer, bytes.Clone(t.ID[:])} }
	return pagecache.Read(cursors, l, now.version, offset, key, func(after *place, skip int64) ([]Transaction, error) {
		return l.after(ctx, q, now, after, limit, skip)
	})
}

// after reads a page after a cursor; nil is the start of the list. For an account it joins the table
// for lists with the results of later layers; then the offset is from the start.
func (l executedList) after(
	ctx context.Context, q store.Querier, now moment, after *place, limit, offset int64,
) ([]Transaction, error) {
	executed := statement("list_executed_asc")
	touched := statement("list_touched_asc")
	if l.descending {
		executed, touched = statement("list_executed_desc"), statement("list_touched_desc")
	}
	layer, id := after.args()
	read := func(sql string, from int64, address []byte) part[Transaction] {
		return part[Transaction]{page: func(limit, offset int64) ([]Transaction, error) {
			return transactions(ctx, q, sql, from, int64(l.layers.To), address, layer, id, limit, offset)
		}}
	}
	from := int64(l.layers.From)
	if l.address == "" {
		return read(executed, from, nil).page(limit, offset)
	}
	address := []byte(l.address)
	known := read(touched, from, address)
	if !now.lateExecuted {
		return known.page(limit, offset)
	}
	since := max(from, now.listed+1)
	late := read(executed, since, address)
	known.count = counted(ctx, q, statement("count_touched"), from, l.layers.To, address)
	late.count = counted(ctx, q, statement("count_executed"), since, l.layers.To, address)
	if l.descending {
		return joined(limit, offset, late, known)
	}
	return joined(limit, offset, known, late)
}

func transactions(ctx context.Context, q store.Querier, sql string, args ...any) ([]Transaction, error) {
	return store.Query[Transaction](ctx, q, sql, append([]any{pgx.QueryExecModeCacheDescribe}, args...)...).All()
}
