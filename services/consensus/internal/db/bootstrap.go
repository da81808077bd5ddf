package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Document is what a document of the bootstrap server says about an epoch.
type Document struct {
	// Name is the document's name on the server.
	Name  string
	Epoch wire.EpochID
	// Beacon is zero if the document has none.
	Beacon wire.Beacon
	// ActiveSet is the hash of a stored set; nil if the document has none.
	ActiveSet *wire.Hash32
}

// InsertDocument stores a document; a known one does not change.
func (q queries) InsertDocument(ctx context.Context, d *Document) error {
	return store.Exec(ctx, q, statement("insert_document"), d.Name, d.Epoch, d.Beacon, d.ActiveSet)
}

// DeleteDocuments deletes the documents about epochs before one.
func (q queries) DeleteDocuments(ctx context.Context, epoch wire.EpochID) error {
	return store.Exec(ctx, q, statement("delete_documents"), epoch)
}

// Documents reads the documents about an epoch and later ones, in ascending order.
func (q queries) Documents(ctx context.Context, from wire.EpochID) ([]Document, error) {
	return store.Query[Document](ctx, q, statement("documents"), from).All()
}

// BootstrapSet reads the active set that a document has for an epoch; nil if there is none.
func (q queries) BootstrapSet(ctx context.Context, epoch wire.EpochID) (*ActiveSet, error) {
	return q.activeSet(ctx, statement("bootstrap_set"), epoch)
}
