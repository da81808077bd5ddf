package store

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Execer runs statements: a *DB, a connection or a transaction.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

// Querier runs queries: a *DB, a connection or a transaction.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// CopyTx inserts rows with COPY. values returns the columns of a row.
func CopyTx[T any](
	ctx context.Context, tx pgx.Tx, table string, rows []T, values func(*T) []any, columns ...string,
) error {
	if len(rows) == 0 {
		return nil
	}
	source := pgx.CopyFromSlice(len(rows), func(i int) ([]any, error) { return values(&rows[i]), nil })
	_, err := tx.CopyFrom(ctx, strings.Split(table, "."), columns, source)
	return named("COPY "+table, err)
}
