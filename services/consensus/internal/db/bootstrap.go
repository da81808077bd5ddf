package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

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
	var set []byte
	if d.ActiveSet != nil {
		set = d.ActiveSet[:]
	}
	return exec(ctx, q, "store bootstrap document", insertDocumentSQL, d.Name, int64(d.Epoch), d.Beacon[:], set)
}

// DeleteDocuments deletes the documents about epochs before one.
func (q queries) DeleteDocuments(ctx context.Context, epoch wire.EpochID) error {
	return exec(ctx, q, "delete bootstrap documents", deleteDocumentsSQL, int64(epoch))
}

// Documents reads the documents about an epoch and later ones, in ascending order.
func (q queries) Documents(ctx context.Context, from wire.EpochID) ([]Document, error) {
	rows, err := q.Query(ctx, documentsSQL, int64(from))
	if err != nil {
		return nil, fmt.Errorf("read bootstrap documents: %w", err)
	}
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (d Document, err error) {
		var beacon, set []byte
		if err := row.Scan(&d.Name, &d.Epoch, &beacon, &set); err != nil {
			return d, err
		}
		d.Beacon = wire.Beacon(beacon)
		if set != nil {
			d.ActiveSet = new(wire.Hash32(set))
		}
		return d, nil
	})
}

// BootstrapSet reads the active set that a document has for an epoch; nil if there is none.
func (q queries) BootstrapSet(ctx context.Context, epoch wire.EpochID) (*ActiveSet, error) {
	return q.activeSet(ctx, bootstrapSetSQL, int64(epoch))
}
