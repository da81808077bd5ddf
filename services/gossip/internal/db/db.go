package db

import (
	"context"
	"embed"
	"fmt"
	"io/fs"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed migrations/*.sql
var migrations embed.FS

var (
	syncedEpochsSQL      = statement("synced_epochs")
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

// Epochs records of which peers the node has all ATXs of an epoch.
type Epochs struct{ DB *store.DB }

// Sources returns the recorded peers of each past epoch, and deletes those of the others.
func (e Epochs) Sources(ctx context.Context, present wire.EpochID) (map[wire.EpochID][]peer.ID, error) {
	rows, _ := e.DB.Query(ctx, syncedEpochsSQL, int64(present)) // the rows have the error
	sources := make(map[wire.EpochID][]peer.ID)
	var epoch int64
	var id []byte
	if _, err := pgx.ForEachRow(rows, []any{&epoch, &id}, func() error {
		sources[wire.EpochID(epoch)] = append(sources[wire.EpochID(epoch)], peer.ID(id))
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read synced epochs: %w", err)
	}
	return sources, nil
}

// Record records a peer for an epoch.
func (e Epochs) Record(ctx context.Context, epoch wire.EpochID, source peer.ID) error {
	if _, err := e.DB.Exec(ctx, insertSyncedEpochSQL, int64(epoch), []byte(source)); err != nil {
		return fmt.Errorf("store synced epoch: %w", err)
	}
	return nil
}
