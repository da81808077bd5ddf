package activation

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// List has the ids of the rows that existed when they were counted. Rows are only added, and become visible
// in the order of their feed, so that it is read without a transaction.
type List struct {
	Count int
	// sql reads a page. Its parameters are the place before the page, its length, and args.
	sql  string
	args []any
}

// EpochIDs returns the list of the ATXs that were published in an epoch.
func EpochIDs(ctx context.Context, q store.Querier, publish wire.EpochID) (List, error) {
	return newList(ctx, q, statement("count_atxs"), statement("epoch_ids"), int64(publish))
}

// ProvenIDs returns the list of the identities with a malfeasance proof.
func ProvenIDs(ctx context.Context, q store.Querier) (List, error) {
	return newList(ctx, q, statement("proven_size"), statement("proven_ids"))
}

func newList(ctx context.Context, q store.Querier, sizeSQL, pageSQL string, args ...any) (List, error) {
	l := List{sql: pageSQL, args: args}
	if err := q.QueryRow(ctx, sizeSQL, args...).Scan(&l.Count); err != nil {
		return List{}, fmt.Errorf("count ids: %w", err)
	}
	return l, nil
}

// Pages reads the ids in the order of their feed, with a query for each page. A page is valid until the next one is
// read.
func (l List) Pages(ctx context.Context, q store.Querier, size int) iter.Seq2[[]wire.Hash32, error] {
	return func(yield func([]wire.Hash32, error) bool) {
		page := make([]wire.Hash32, 0, min(size, l.Count))
		after := int64(math.MinInt64)
		for left := l.Count; left > 0; left -= len(page) {
			var err error
			if page, after, err = l.read(ctx, q, after, min(size, left), page[:0]); err != nil {
				yield(nil, fmt.Errorf("read ids: %w", err))
				return
			}
			if !yield(page, nil) {
				return
			}
		}
	}
}

// read appends the ids after a place to a page, and returns the place of the last. It fails if there are none.
func (l List) read(
	ctx context.Context, q store.Querier, after int64, size int, page []wire.Hash32,
) (_ []wire.Hash32, last int64, _ error) {
	err := store.Query[wire.Hash32](ctx, q, l.sql, append([]any{after, size}, l.args...)...).
		Into(func(id *wire.Hash32) []any { return []any{id, &last} }).
		Each(func(id wire.Hash32) { page = append(page, id) })
	if err == nil && len(page) == 0 {
		err = pgx.ErrNoRows
	}
	return page, last, err
}
