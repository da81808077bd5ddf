package db

import (
	"context"
	"embed"
	"fmt"
	"io/fs"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed lists/*.up.sql
var lists embed.FS

// ListsPart returns the tables that only the API's lists need.
func ListsPart() store.Part {
	sub, err := fs.Sub(lists, "lists")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "lists", Files: sub}
}

// The numbers of layers that one transaction adds to the lists. It writes each changed account once, so a long one
// saves work, but a revert waits for it.
const (
	ListedLive   = 16
	ListedLoaded = 1024
)

// UpdateLists adds at most limit of the next applied layers to the tables for lists, and
// reports whether there were any. The lock on the marker excludes reverts and other
// processes.
func UpdateLists(ctx context.Context, d *store.DB, limit int) (more bool, err error) {
	if err := d.QueryRow(ctx, statement("behind")).Scan(&more); err != nil || !more {
		return false, err
	}
	err = store.InTx(ctx, d, func(tx pgx.Tx) error {
		listed, err := store.Query[int64](ctx, tx, statement("lock_listed")).One()
		if err != nil {
			return err
		}
		upTo, err := store.Query[int64](ctx, tx, statement("next_listed"), listed, limit).One()
		if err != nil {
			return err
		}
		more = upTo > listed
		if !more {
			return nil
		}
		for _, sql := range []string{statement("list_accounts"), statement("list_touches"), statement("list_counts"),
			statement("list_executed")} {
			if _, err := tx.Exec(ctx, sql, pgx.QueryExecModeCacheDescribe, listed, upTo); err != nil {
				return fmt.Errorf("list layers up to %d: %w", upTo, err)
			}
		}
		return store.Exec(ctx, tx, statement("set_listed"), upTo)
	})
	return more && err == nil, err
}

// revertListsTx removes layers above to from the tables for lists. It needs their rows,
// and so runs before these are deleted.
func revertListsTx(ctx context.Context, tx pgx.Tx, to wire.LayerID) error {
	for _, sql := range []string{statement("revert_listed"), statement("revert_newest"), statement("revert_touches"),
		statement("revert_list_counts")} {
		if _, err := tx.Exec(ctx, sql, to); err != nil {
			return fmt.Errorf("remove layers from lists: %w", err)
		}
	}
	return nil
}

// Listed returns the last layer that the lists have.
func Listed(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("listed")).One()
}
