package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed migrations/*.up.sql
var migrations embed.FS

// Part returns the service's tables.
func Part() store.Part {
	sub, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "state", Files: sub}
}
