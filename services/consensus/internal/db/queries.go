package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
)

//go:embed migrations/*.sql
var migrations embed.FS

// Schema is consensus's schema in Postgres.
func Schema() store.Schema {
	files, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Schema{
		Name: "consensus", Parts: []store.Part{{Name: "consensus", Files: files}, lease.Part(), outbox.Part()},
	}
}
