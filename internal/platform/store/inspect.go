package store

import (
	"context"
	"time"
)

// poolPatience is how long Inspect waits for a connection of the pool.
const poolPatience = 250 * time.Millisecond

// Inspect runs queries about the state of the server. If the pool has no free connection, they get a separate one, so
// that a busy pool is not taken for a server that is down.
func (db *DB) Inspect(ctx context.Context, read func(Querier) error) error {
	waiting, cancel := context.WithTimeout(ctx, poolPatience)
	defer cancel()
	pooled, err := db.Acquire(waiting)
	if err == nil {
		defer pooled.Release()
		return read(pooled)
	}
	if waiting.Err() == nil {
		return err
	}
	separate, err := db.connector.connect(ctx, db.session)
	if err != nil {
		return err
	}
	defer func() { _ = separate.Close(ctx) }()
	return read(separate)
}
