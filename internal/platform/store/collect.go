package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// Collect reads all rows of a query. columns returns the targets of a row's columns; what names
// the rows in errors.
func Collect[T any](
	ctx context.Context, q Querier, what string, columns func(*T) []any, sql string, args ...any,
) ([]T, error) {
	var out []T
	var row, zero T
	rows, err := q.Query(ctx, sql, args...)
	if err == nil {
		_, err = pgx.ForEachRow(rows, columns(&row), func() error {
			out, row = append(out, row), zero
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", what, err)
	}
	return out, nil
}

// Fixed is the target for a column of bytes with a known length, such as an id. NULL leaves it
// unchanged.
type Fixed []byte

// ScanBytes implements pgtype.BytesScanner.
func (f Fixed) ScanBytes(v []byte) error {
	if v != nil && len(v) != len(f) {
		return fmt.Errorf("expected %d bytes, got %d", len(f), len(v))
	}
	copy(f, v)
	return nil
}

// Unsigned returns the target for a bigint column that has the bits of an unsigned number.
func Unsigned(v *uint64) pgtype.Int64Scanner { return (*unsigned)(v) }

type unsigned uint64

// ScanInt64 implements pgtype.Int64Scanner.
func (u *unsigned) ScanInt64(v pgtype.Int8) error {
	*u = unsigned(v.Int64)
	return nil
}
