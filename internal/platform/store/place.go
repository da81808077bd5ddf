package store

import (
	"context"
	"fmt"
)

// Place returns a text that changes when a database may have lost commits: after a fail-over, a recovery to a point
// in time, or the restore of a dump. It does not change with a restart, or with a snapshot of the server's disk.
func Place(ctx context.Context, q Querier) (place string, err error) {
	if err := q.QueryRow(ctx, statement("place")).Scan(&place); err != nil {
		return "", fmt.Errorf("read place of database: %w", err)
	}
	return place, nil
}

// Incarnation returns a text that changes with Place, and also with each start of the server.
func Incarnation(ctx context.Context, q Querier) (text string, err error) {
	const started = " || ', started ' || extract(epoch FROM pg_postmaster_start_time())"
	if err := q.QueryRow(ctx, statement("place")+started).Scan(&text); err != nil {
		return "", fmt.Errorf("read incarnation of database: %w", err)
	}
	return text, nil
}
