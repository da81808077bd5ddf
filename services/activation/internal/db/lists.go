package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed lists/*.up.sql
var lists embed.FS

// ListsPart returns the migrations of indexes for lists of the API.
func ListsPart() store.Part {
	sub, err := fs.Sub(lists, "lists")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "lists", Files: sub}
}
