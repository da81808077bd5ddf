package db

import (
	"context"
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed migrations/*.sql
var migrations embed.FS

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

// Sources returns the recorded peers of each past epoch, and deletes the records of all other epochs.
func (e Epochs) Sources(ctx context.Context, current wire.EpochID) (map[wire.EpochID][]peer.ID, error) {
	type source struct {
		Epoch wire.EpochID
		Peer  []byte
	}
	sources := make(map[wire.EpochID][]peer.ID)
	return sources, store.Query[source](ctx, e.DB, statement("synced_epochs"), current).Each(func(s source) {
		sources[s.Epoch] = append(sources[s.Epoch], peer.ID(s.Peer))
	})
}

// Record records a peer for an epoch.
func (e Epochs) Record(ctx context.Context, epoch wire.EpochID, source peer.ID) error {
	return store.Exec(ctx, e.DB, statement("insert_synced_epoch"), epoch, []byte(source))
}

// Replicas records the peer ids of the replicas that use this database.
type Replicas struct{ DB *store.DB }

// Announce records the id of this replica, and returns the ids of the others in ascending order.
func (r Replicas) Announce(ctx context.Context, id string) ([]string, error) {
	return store.Query[string](ctx, r.DB, statement("announce_replica"), id).All()
}

// Has reports whether an id is recorded.
func (r Replicas) Has(ctx context.Context, id peer.ID) (bool, error) {
	return store.Query[bool](ctx, r.DB, statement("is_replica"), id.String()).One()
}
