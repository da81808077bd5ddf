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

// SQL of the tables for lists.
var (
	behindSQL        = statement("behind")
	lockListedSQL    = statement("lock_listed")
	nextListedSQL    = statement("next_listed")
	listAccountsSQL  = statement("list_accounts")
	listTouchesSQL   = statement("list_touches")
	listRewardsSQL   = statement("list_rewards")
	listExecutedSQL  = statement("list_executed")
	revertCountsSQL  = statement("revert_reward_counts")
	setListedSQL     = statement("set_listed")
	revertListedSQL  = statement("revert_listed")
	revertNewestSQL  = statement("revert_newest")
	revertTouchesSQL = statement("revert_touches")
)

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
	if err := d.QueryRow(ctx, behindSQL).Scan(&more); err != nil || !more {
		return false, err
	}
	err = store.InTx(ctx, d, func(tx pgx.Tx) error {
		var done, next int64
		if err := tx.QueryRow(ctx, lockListedSQL).Scan(&done); err != nil {
			return fmt.Errorf("read the last listed layer: %w", err)
		}
		if err := tx.QueryRow(ctx, nextListedSQL, done, limit).Scan(&next); err != nil {
			return fmt.Errorf("read the next layers to list: %w", err)
		}
		if more = next > done; !more {
			return nil
		}
		for _, sql := range []string{listAccountsSQL, listTouchesSQL, listRewardsSQL, listExecutedSQL} {
			if _, err := tx.Exec(ctx, sql, pgx.QueryExecModeCacheDescribe, done, next); err != nil {
				return fmt.Errorf("list layers up to %d: %w", next, err)
			}
		}
		if _, err := tx.Exec(ctx, setListedSQL, next); err != nil {
			return fmt.Errorf("list layers up to %d: %w", next, err)
		}
		return nil
	})
	return more && err == nil, err
}

// revertListsTx removes layers above to from the tables for lists. It needs their rows,
// and so runs before these are deleted.
func revertListsTx(ctx context.Context, tx pgx.Tx, to wire.LayerID) error {
	for _, sql := range []string{revertListedSQL, revertNewestSQL, revertTouchesSQL, revertCountsSQL} {
		if _, err := tx.Exec(ctx, sql, int64(to)); err != nil {
			return fmt.Errorf("remove layers from lists: %w", err)
		}
	}
	return nil
}
