package state

import (
	"context"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Page selects a part of a list.
type Page struct {
	// Limit is the maximum number of rows, Offset the number of rows to skip.
	Limit, Offset int64
	// Descending reverses the list.
	Descending bool
	// Cursors is optional, and only for accounts. With it, a page must be read in a repeatable-read transaction.
	Cursors Cursors
}

// Cursors caches the cursors of the list of accounts. They are valid until the applied layers change.
type Cursors = *pagecache.Cursors[struct{}, cursor]

// NewCursors returns an empty cache.
func NewCursors() Cursors { return pagecache.New[struct{}, cursor]() }

// cursor is the cursor of a list of accounts or transactions.
type cursor struct {
	layer wire.LayerID
	id    []byte
}

// args returns the cursor as arguments of a query.
func (p *cursor) args() (layer *int64, id []byte) {
	if p == nil {
		return nil, nil
	}
	l := int64(p.layer)
	return &l, p.id
}

// listStatus says how far the tables for lists have come.
type listStatus struct {
	// listed is the last layer in the tables for lists by account. There may be accounts and
	// results of later layers.
	listed                     int64
	lateAccounts, lateExecuted bool
	// version changes whenever a layer is applied, also after a revert or a restored checkpoint.
	version int64
}

func readListStatus(ctx context.Context, q store.Querier) (listStatus, error) {
	return store.Query[listStatus](ctx, q, statement("list_moment")).Into(func(m *listStatus) []any {
		return []any{&m.listed, &m.lateAccounts, &m.lateExecuted, &m.version}
	}).One()
}

// part is a part of a joined list.
type part[T any] struct {
	page  func(limit, offset int64) ([]T, error)
	count func() (int64, error)
}

// joined reads a page of the concatenation of several lists.
func joined[T any](limit, offset int64, parts ...part[T]) (out []T, err error) {
	for i, p := range parts {
		found, err := p.page(limit-int64(len(out)), offset)
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
		if int64(len(out)) == limit || i == len(parts)-1 {
			break
		}
		if len(found) == 0 && offset > 0 { // the offset skips this whole part, and the rest of it applies to the next
			n, err := p.count()
			if err != nil {
				return nil, err
			}
			offset = max(0, offset-n)
		} else {
			offset = 0
		}
	}
	return out, nil
}

// counted returns a function that runs a count query.
func counted(ctx context.Context, q store.Querier, sql string, args ...any) func() (int64, error) {
	return store.Query[int64](ctx, q, sql, append([]any{pgx.QueryExecModeCacheDescribe}, args...)...).One
}

// Range has the layers From to To, both included.
type Range struct{ From, To wire.LayerID }

// Everything returns the range of all layers.
func Everything() Range { return Range{0, math.MaxUint32} }
