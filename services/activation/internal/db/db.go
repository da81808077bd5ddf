package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

//go:embed migrations/*.up.sql
var migrations embed.FS

// Part returns the migrations of activation's tables.
func Part() store.Part {
	sub, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "activation", Files: sub}
}

// Heads are the last places of the feeds. While they do not change, neither do ATXs, marriages and
// malicious identities.
type Heads struct{ ATXs, Malicious int64 }

// NodeEpoch is an identity in a publish epoch.
type NodeEpoch struct {
	Node  wire.NodeID
	Epoch wire.EpochID
}

// NodeATX is an identity and an ATX that it takes part in, or that it builds on.
type NodeATX struct {
	Node wire.NodeID
	ATX  wire.ATXID
}

// ATXEpoch is a marriage ATX and a publish epoch.
type ATXEpoch struct {
	ATX   wire.ATXID
	Epoch wire.EpochID
}

// orNull is an id whose zero is NULL.
func orNull(id *wire.ATXID) []byte {
	if wire.IsZero(*id) {
		return nil
	}
	return id[:]
}
