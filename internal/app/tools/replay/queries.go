package replay

import (
	"context"
	_ "embed" // the queries
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// index reads the rows of a statement by their keys, which must be unique.
func index[K comparable, V any](
	ctx context.Context, r *run, what, sql string, columns func(*K, *V) []any, args ...any,
) (map[K]V, error) {
	var key K
	out := make(map[K]V)
	return out, r.query(ctx, "compare "+what, func(ctx context.Context) error {
		clear(out)
		rows := store.Query[V](ctx, r.target.DB(), sql, args...).Into(func(v *V) []any { return columns(&key, v) })
		for v, err := range rows.Stream() {
			if err != nil {
				return err
			}
			if _, twice := out[key]; twice {
				return fmt.Errorf("duplicate key %v", key)
			}
			out[key] = v
		}
		return nil
	})
}

// byID is index for a key in the first column.
func byID[K comparable, V any](
	ctx context.Context, r *run, what, sql string, columns func(*V) []any, args ...any,
) (map[K]V, error) {
	return index(ctx, r, what, sql, func(id *K, v *V) []any { return append([]any{id}, columns(v)...) }, args...)
}
