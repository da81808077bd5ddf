package db

import (
	"context"
	"embed"
	"fmt"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed migrations/*.sql
var migrations embed.FS

var (
	lastSyncedEpochSQL   = statement("last_synced_epoch")
	insertSyncedEpochSQL = statement("insert_synced_epoch")
)

// Schema is gossip's schema in Postgres.
func Schema() store.Schema {
	files, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Schema{Name: "gossip", Parts: []store.Part{{Name: "gossip", Files: files}, lease.Part()}}
}

// Epochs records the epochs whose ATXs are complete.
type Epochs struct{ DB *store.DB }

// Last returns the last recorded epoch; 0 if there is none.
func (e Epochs) Last(ctx context.Context) (wire.EpochID, error) {
	var last *int64
	if err := e.DB.QueryRow(ctx, lastSyncedEpochSQL).Scan(&last); err != nil {
		return 0, fmt.Errorf("read last synced epoch: %w", err)
	}
	if last == nil {
		return 0, nil
	}
	return wire.EpochID(*last), nil
}

// Record records an epoch.
func (e Epochs) Record(ctx context.Context, epoch wire.EpochID) error {
	if _, err := e.DB.Exec(ctx, insertSyncedEpochSQL, int64(epoch)); err != nil {
		return fmt.Errorf("store synced epoch: %w", err)
	}
	return nil
}
