package bulk

import (
	"context"
	"embed"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed sql/*.sql
var sqlFiles embed.FS

var statement = store.MustLoadStatements(sqlFiles).Named

// Configure prepares a session for loading: it may be idle or busy for hours, and has memory to sort.
func Configure(ctx context.Context, session store.Execer) error {
	return store.Exec(ctx, session, statement("configure"))
}

// UseTx selects the schema of a service until the transaction ends, for the writers of that service.
func UseTx(ctx context.Context, tx pgx.Tx, schema string) error {
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+pgx.Identifier{schema}.Sanitize()); err != nil {
		return fmt.Errorf("select schema %s: %w", schema, err)
	}
	return nil
}

// DropIndexesTx drops the indexes and keys of tables, which are named with their schemas. It returns the statements
// that build them again, whatever the search path is.
func DropIndexesTx(ctx context.Context, tx pgx.Tx, tables ...string) (build []string, err error) {
	// Postgres omits the schema of names that are in the search path.
	if err := UseTx(ctx, tx, "pg_catalog"); err != nil {
		return nil, err
	}
	// Each row has the statement that drops an index, and the statement that builds it.
	indexes, err := store.Query[[2]string](ctx, tx, statement("indexes"), tables).Into(func(s *[2]string) []any {
		return []any{&s[0], &s[1]}
	}).All()
	if err != nil {
		return nil, err
	}
	for _, index := range indexes {
		if _, err := tx.Exec(ctx, index[0]); err != nil {
			return nil, fmt.Errorf("%s: %w", index[0], err)
		}
		build = append(build, index[1])
	}
	return build, nil
}

// Pipe runs produce in a goroutine, and passes what it sends to consume. At most three values exist at a time. It
// returns when both have ended, with the first error.
func Pipe[T any](
	ctx context.Context, produce func(ctx context.Context, send func(T) error) error, consume func(T) error,
) error {
	group, running := actor.NewGroup(ctx)
	values := make(chan T, 1)
	group.Go(func() error {
		defer close(values)
		return produce(running, func(v T) error {
			select {
			case values <- v:
				return nil
			case <-running.Done():
				return context.Cause(running)
			}
		})
	})
	group.Go(func() error {
		for v := range values {
			if err := consume(v); err != nil {
				return err
			}
		}
		return nil
	})
	return group.Wait()
}
