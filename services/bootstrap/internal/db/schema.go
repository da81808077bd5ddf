package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed migrations/*.up.sql
var migrations embed.FS

// Schema returns the service's schema in Postgres.
func Schema() store.Schema {
	sub, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Schema{Name: "bootstrap", Parts: []store.Part{{Name: "bootstrap", Files: sub}}}
}
