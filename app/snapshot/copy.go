package snapshot

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
)

// The size of a batch. A row counts as its blob and rowBytes.
const (
	batchBytes = 8 << 20
	rowBytes   = 512
)

// vacuumEvery is the number of batches after which their pages are marked as visible. The first read of a page
// changes it, and this early it has not reached the disk yet. At the end, all would be read and written again.
const vacuumEvery = 32

// table describes how rows of the type T are loaded. B is a batch of them, decoded.
type table[T, B any] struct {
	kind   history.Kind
	schema string
	rows   iter.Seq2[T, error]
	// add decodes a row into a batch, and returns the size of its blobs. n is the number of the row, from 1.
	add   func(batch *B, row T, n int64) (int, error)
	write func(ctx context.Context, tx pgx.Tx, batch B) error
}

// piece is a batch, and the number of its last row.
type piece[B any] struct {
	batch   B
	through int64
}

// copyRows loads the rows that an earlier run has not loaded.
func copyRows[T, B any](ctx context.Context, l *loader, t table[T, B]) error {
	done, err := store.Query[int64](ctx, l, statement("done"), t.kind).One()
	if err != nil {
		return err
	}
	total := int64(l.src.Count(t.kind))
	if done == total {
		return nil
	}
	step := "loading " + string(t.kind)
	l.progress.report(step, done, total)
	batches := 0
	err = bulk.Pipe(ctx, func(ctx context.Context, send func(piece[B]) error) error {
		return t.read(ctx, done, total, l.batchBytes, send)
	}, func(p piece[B]) error {
		err := store.InTx(ctx, l, func(tx pgx.Tx) error {
			if err := bulk.UseTx(ctx, tx, t.schema); err != nil {
				return err
			}
			if err := t.write(ctx, tx, p.batch); err != nil {
				return err
			}
			return store.Exec(ctx, tx, statement("set_done"), t.kind, p.through)
		})
		if err != nil {
			return err
		}
		l.progress.report(step, p.through, total)
		batches++
		if batches%vacuumEvery != 0 {
			return nil
		}
		return l.vacuum(ctx, "INDEX_CLEANUP OFF, TRUNCATE OFF", nil)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", step, err)
	}
	return nil
}

// read sends the rows after the first skip. The last batch, which completes the table, is only sent if the source
// has as many rows as it had stated.
func (t *table[T, B]) read(ctx context.Context, skip, total int64, limit int, send func(piece[B]) error) error {
	var batch, empty B
	rowNumber := int64(0)
	size := 0
	for row, err := range t.rows {
		if err := cmp.Or(err, context.Cause(ctx)); err != nil {
			return err
		}
		rowNumber++
		if rowNumber <= skip {
			continue
		}
		blobs, err := t.add(&batch, row, rowNumber)
		if err != nil {
			return err
		}
		size += blobs + rowBytes
		if size >= limit && rowNumber < total {
			if err := send(piece[B]{batch, rowNumber}); err != nil {
				return err
			}
			batch = empty
			size = 0
		}
	}
	if rowNumber != total {
		return damaged("expected %d rows, got %d; a node must not write to the file during the import", total,
			rowNumber)
	}
	return send(piece[B]{batch, rowNumber})
}
