package activation

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"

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
	// packed is the epoch whose chunks may have the ids; nil for other lists.
	packed *wire.EpochID
}

// fewRows is the length of a list up to which looking for its chunks costs more than they save.
const fewRows = 1000

// EpochIDs returns the list of the ATXs that were published in an epoch.
func EpochIDs(ctx context.Context, q store.Querier, publish wire.EpochID) (List, error) {
	l, err := newList(ctx, q, statement("count_atxs"), statement("epoch_ids"), int64(publish))
	if l.Count > fewRows {
		l.packed = &publish
	}
	return l, err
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

// Pages reads the ids in the order of their feed, with a query for each page or chunk. A page has at most size ids, and
// is valid until the next one is read.
func (l List) Pages(ctx context.Context, q store.Querier, size int) iter.Seq2[[]wire.Hash32, error] {
	return func(yield func([]wire.Hash32, error) bool) {
		r := listReader{List: l, q: q, after: math.MinInt64}
		for left := l.Count; left > 0; left -= len(r.ids) {
			if err := r.read(ctx, min(size, left)); err != nil {
				yield(nil, fmt.Errorf("read ids: %w", err))
				return
			}
			// A chunk may also have ATXs that have arrived after the list was counted.
			for page := range slices.Chunk(r.ids[:min(len(r.ids), left)], size) {
				if !yield(page, nil) {
					return
				}
			}
		}
	}
}

// listReader is the state of Pages.
type listReader struct {
	List
	q store.Querier
	// ids were read last, and after is the place of the last of them.
	ids   []wire.Hash32
	after int64
}

// read reads the ids of the next chunk, or else of some number of rows. It fails if there are none.
func (r *listReader) read(ctx context.Context, rows int) (err error) {
	r.ids = r.ids[:0]
	if r.packed != nil {
		add := func(atx *Indexed) { r.ids = append(r.ids, wire.Hash32(atx.ID)) }
		r.after, err = readChunks(ctx, r.q, *r.packed, max(r.after, 0), 1, add)
		if err != nil || len(r.ids) > 0 {
			return err
		}
	}
	err = store.Query[wire.Hash32](ctx, r.q, r.sql, append([]any{r.after, rows}, r.args...)...).
		Into(func(id *wire.Hash32) []any { return []any{id, &r.after} }).
		Each(func(id wire.Hash32) { r.ids = append(r.ids, id) })
	if err == nil && len(r.ids) == 0 {
		return pgx.ErrNoRows
	}
	return err
}
