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
	out := make(map[string]Document)
	return out, store.Query[Document](ctx, q, statement("documents")).Each(func(d Document) {
		out[bootstrap.Name(d.Epoch, d.Kind)] = d
	})
}

// Insert stores a document with the ids of its active set, if it is one. It reports false if the document exists.
func Insert(ctx context.Context, db *store.DB, d Document, set iter.Seq2[[]wire.ATXID, error]) (added bool, err error) {
	err = store.InTx(ctx, db, func(tx pgx.Tx) error {
		// Nodes keep what they have read, so a document must survive a failover.
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		tag, err := tx.Exec(ctx, statement("insert_document"), d.Epoch, string(d.Kind), d.Beacon)
		if err != nil {
			return err
		}
		added = tag.RowsAffected() > 0
		if !added || d.Kind != bootstrap.ActiveSetOnly {
			return nil
		}
		return insertSetTx(ctx, tx, d.Epoch, set)
	})
	if err != nil {
		return false, fmt.Errorf("write %s: %w", bootstrap.Name(d.Epoch, d.Kind), err)
	}
	return added, nil
}

// insertSetTx stores the ids of an active set in pieces, and then their number. An empty set is an error.
func insertSetTx(ctx context.Context, tx pgx.Tx, epoch wire.EpochID, set iter.Seq2[[]wire.ATXID, error]) error {
	size := 0
	raw := make([]byte, 0, pieceIDs*idSize)
	for page, err := range set {
		if err != nil {
			return err
		}
		for piece := range slices.Chunk(page, pieceIDs) {
			raw = raw[:0]
			for i := range piece {
				raw = append(raw, piece[i][:]...)
			}
			if err := store.Exec(ctx, tx, statement("insert_piece"), epoch, size, raw); err != nil {
				return err
			}
			size += len(piece)
		}
	}
	if size == 0 {
		return ErrEmpty
	}
	return store.Exec(ctx, tx, statement("set_size"), epoch, size)
}

// ActiveSet yields the ids of a document. It holds no connection while the caller uses one.
func ActiveSet(ctx context.Context, q store.Querier, d Document) iter.Seq2[wire.ATXID, error] {
	return func(yield func(wire.ATXID, error) bool) {
		var raw []byte
		for start := 0; start < d.IDs; start += len(raw) / idSize {
			if err := q.QueryRow(ctx, statement("piece"), d.Epoch, start).Scan(&raw); err != nil {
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
	return store.Exec(ctx, db, statement("delete_outside"), first, last)
}
