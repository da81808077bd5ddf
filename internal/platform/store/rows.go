package store

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Rows is a query that has not run yet, and whose rows become values of T. Its errors name the statement.
type Rows[T any] struct {
	sql  string
	run  func() (pgx.Rows, error)
	scan pgx.RowToFunc[T]
}

// maxPositional is the number of columns that a reader can match with their fields by counting.
const maxPositional = 4

// Query prepares to read the rows of a statement. A single column is read into T. Several columns are read into the
// exported fields of T, and there must be a field for each. Up to four columns fill the fields in their order. More
// columns are matched by name: node_id fills the field NodeID, or the field with the tag `db:"node_id"`.
func Query[T any](ctx context.Context, q Querier, sql string, args ...any) Rows[T] {
	return Rows[T]{sql, func() (pgx.Rows, error) { return q.Query(ctx, sql, args...) }, rowTo[T]}
}

func rowTo[T any](row pgx.CollectableRow) (T, error) {
	switch columns := len(row.RawValues()); {
	case columns == 1:
		return pgx.RowTo[T](row)
	case columns <= maxPositional:
		return pgx.RowToStructByPos[T](row)
	default:
		return pgx.RowToStructByName[T](row)
	}
}

// Into lists the targets of up to four columns, in their order. It is for a T that is more than a row, or that another
// package defines. It is also for millions of rows, because it finds the fields only once.
func (r Rows[T]) Into(columns func(*T) []any) Rows[T] {
	var value, zero T
	targets := columns(&value)
	r.scan = func(row pgx.CollectableRow) (T, error) {
		value = zero
		err := row.Scan(targets...)
		return value, err
	}
	return r
}

// Columns maps the name of each column of a result to a pointer, which receives its value.
type Columns map[string]any

// IntoNamed is like Into for more than four columns. A column without a target is an error, and so is the reverse.
func (r Rows[T]) IntoNamed(columns func(*T) Columns) Rows[T] {
	var value, zero T
	var targets []any
	r.scan = func(row pgx.CollectableRow) (_ T, err error) {
		if targets == nil {
			if targets, err = columns(&value).inOrderOf(row); err != nil {
				return zero, err
			}
		}
		value = zero
		err = row.Scan(targets...)
		return value, err
	}
	return r
}

// inOrderOf returns the targets in the order of a row's columns.
func (c Columns) inOrderOf(row pgx.CollectableRow) ([]any, error) {
	unused := maps.Clone(c)
	var targets []any
	for _, column := range row.FieldDescriptions() {
		target, found := unused[column.Name]
		if !found {
			return nil, fmt.Errorf("column %s has no target", column.Name)
		}
		delete(unused, column.Name)
		targets = append(targets, target)
	}
	if len(unused) > 0 {
		return nil, fmt.Errorf("the result lacks the columns %v", slices.Sorted(maps.Keys(unused)))
	}
	return targets, nil
}

// All returns all rows; nil if there are none.
func (r Rows[T]) All() (all []T, _ error) {
	rows, err := r.run()
	if err == nil {
		all, err = pgx.AppendRows(all, rows, r.scan)
	}
	return all, named(r.sql, err)
}

// One returns the first row. If there is none, NotFound recognizes the error.
func (r Rows[T]) One() (first T, _ error) {
	rows, err := r.run()
	if err == nil {
		first, err = pgx.CollectOneRow(rows, r.scan)
	}
	return first, named(r.sql, err)
}

// Find returns the first row, and reports whether there is one.
func (r Rows[T]) Find() (T, bool, error) {
	first, err := r.One()
	if NotFound(err) {
		return first, false, nil
	}
	return first, err == nil, err
}

// OrZero returns the first row, or the zero value if there is none.
func (r Rows[T]) OrZero() (T, error) {
	first, _, err := r.Find()
	return first, err
}

// OrNil returns the first row, or nil if there is none.
func (r Rows[T]) OrNil() (*T, error) {
	first, found, err := r.Find()
	if !found {
		return nil, err
	}
	return &first, nil
}

// Stream yields the rows as they arrive, and ends after an error. The connection is busy meanwhile.
func (r Rows[T]) Stream() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err := r.yieldRows(yield); err != nil {
			yield(*new(T), named(r.sql, err))
		}
	}
}

// yieldRows runs the statement, and yields its rows until the caller stops or an error occurs.
func (r Rows[T]) yieldRows(yield func(T, error) bool) error {
	rows, err := r.run()
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		row, err := r.scan(rows)
		if err != nil {
			return err
		}
		if !yield(row, nil) {
			return nil
		}
	}
	return rows.Err()
}

// Each visits the rows as they arrive. The connection is busy meanwhile.
func (r Rows[T]) Each(visit func(T)) error {
	for row, err := range r.Stream() {
		if err != nil {
			return err
		}
		visit(row)
	}
	return nil
}

// Map reads a statement with two columns: a key and its value.
func Map[K comparable, V any](ctx context.Context, q Querier, sql string, args ...any) (map[K]V, error) {
	type pair struct {
		Key   K
		Value V
	}
	all := make(map[K]V)
	if err := Query[pair](ctx, q, sql, args...).Each(func(p pair) { all[p.Key] = p.Value }); err != nil {
		return nil, err
	}
	return all, nil
}

// Set reads the distinct rows of a statement.
func Set[K comparable](ctx context.Context, q Querier, sql string, args ...any) (map[K]bool, error) {
	all := make(map[K]bool)
	if err := Query[K](ctx, q, sql, args...).Each(func(key K) { all[key] = true }); err != nil {
		return nil, err
	}
	return all, nil
}

// Exec runs a statement that returns no rows. Its error names the statement.
func Exec(ctx context.Context, db Execer, sql string, args ...any) error {
	_, err := db.Exec(ctx, sql, args...)
	return named(sql, err)
}
