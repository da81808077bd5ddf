package store

import (
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Code returns the SQLSTATE of an error of the server; empty for other errors.
func Code(err error) string {
	var pg *pgconn.PgError
	if errors.As(err, &pg) {
		return pg.Code
	}
	return ""
}

// Retryable reports whether a retry of the transaction may succeed.
func Retryable(err error) bool {
	switch Code(err) {
	case "40001", "40P01": // serialization failure, deadlock
		return true
	}
	return false
}

// Permanent reports whether the server rejected the statement or its values, so that it will do so again.
func Permanent(err error) bool {
	switch code := Code(err); code[:min(2, len(code))] {
	case "0A", "21", "22", "23", "42", "54": // unsupported, cardinality, data, constraint, syntax or access, limit
		return true
	}
	return false
}

// NotFound reports whether a query for one row returned none.
func NotFound(err error) bool { return errors.Is(err, pgx.ErrNoRows) }
