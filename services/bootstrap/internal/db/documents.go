package db

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of documents.
var (
	documentsSQL      = statement("documents")
	insertDocumentSQL = statement("insert_document")
	setSizeSQL        = statement("set_size")
	insertPieceSQL    = statement("insert_piece")
	pieceSQL          = statement("piece")
	deleteOutsideSQL  = statement("delete_outside")
)

const (
	idSize = len(wire.ATXID{})
	// pieceIDs is small, because each download has a piece in memory.
	pieceIDs = 1024
)

// ErrEmpty is returned for an active set without ids.
var ErrEmpty = errors.New("the node has no ATXs for the epoch")

// Document is a beacon or an active set.
type Document struct {
	Epoch  wire.EpochID
	Kind   bootstrap.Suffix
	Beacon wire.Beacon
	// IDs is the size of the active set.
	IDs int
}

// Documents returns all documents by their names.
func Documents(ctx context.Context, q store.Querier) (map[string]Document, error) {
	rows, err := q.Query(ctx, documentsSQL)
	if err != nil {
		return nil, fmt.Errorf("read documents: %w", err)
	}
	out := make(map[string]Document)
	var d Document
	if _, err := pgx.ForEachRow(rows, []any{&d.Epoch, &d.Kind, store.Fixed(d.Beacon[:]), &d.IDs}, func() error {
		out[bootstrap.Name(d.Epoch, d.Kind)] = d
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read documents: %w", err)
	}
	return out, nil
}

// Insert stores a document with the ids of its active set, if it is one. It reports false if the document exists.
func Insert(ctx context.Context, db *store.DB, d Document, set iter.Seq2[[]wire.ATXID, error]) (added bool, err error) {
	err = store.InTx(ctx, db, func(tx pgx.Tx) error {
		// Nodes retain what they have read, so a document must survive a fail-over.
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		tag, err := tx.Exec(ctx, insertDocumentSQL, int64(d.Epoch), string(d.Kind), d.Beacon[:])
		if added = tag.RowsAffected() > 0; err != nil || !added || d.Kind != bootstrap.ActiveSetOnly {
			return err
		}
		return insertSetTx(ctx, tx, d.Epoch, set)
	})
	if err != nil {
		return false, fmt.Errorf("write %s: %w", bootstrap.Name(d.Epoch, d.Kind), err)
	}
	return added, nil
}

func insertSetTx(ctx context.Context, tx pgx.Tx, epoch wire.EpochID, set iter.Seq2[[]wire.ATXID, error]) error {
	size, raw := 0, make([]byte, 0, pieceIDs*idSize)
	for page, err := range set {
		if err != nil {
			return err
		}
		for piece := range slices.Chunk(page, pieceIDs) {
			raw = raw[:0]
			for i := range piece {
				raw = append(raw, piece[i][:]...)
			}
			if _, err := tx.Exec(ctx, insertPieceSQL, int64(epoch), size, raw); err != nil {
				return err
			}
			size += len(piece)
		}
	}
	if size == 0 {
		return ErrEmpty
	}
	_, err := tx.Exec(ctx, setSizeSQL, int64(epoch), size)
	return err
}

// ActiveSet yields the ids of a document. It holds no connection while the caller uses one.
func ActiveSet(ctx context.Context, q store.Querier, d Document) iter.Seq2[wire.ATXID, error] {
	return func(yield func(wire.ATXID, error) bool) {
		var raw []byte
		for start := 0; start < d.IDs; start += len(raw) / idSize {
			if err := q.QueryRow(ctx, pieceSQL, int64(d.Epoch), start).Scan(&raw); err != nil {
				yield(wire.ATXID{}, fmt.Errorf("read active set of epoch %d: %w", d.Epoch, err))
				return
			}
			for id := range slices.Chunk(raw, idSize) {
				if !yield(wire.ATXID(id), nil) {
					return
				}
			}
		}
	}
}

// DeleteOutside deletes the documents about all epochs but those from first to last.
func DeleteOutside(ctx context.Context, db *store.DB, first, last wire.EpochID) error {
	if _, err := db.Exec(ctx, deleteOutsideSQL, int64(first), int64(last)); err != nil {
		return fmt.Errorf("delete documents: %w", err)
	}
	return nil
}
