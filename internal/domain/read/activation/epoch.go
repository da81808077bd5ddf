package activation

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Indexed has the fields of an ATX that consensus holds in memory.
type Indexed struct {
	Seq    int64
	Target wire.EpochID
	atxcache.Entry
}

// indexedBatch is so small that Postgres fills the socket while the caller works on a batch.
const indexedBatch = 512

// LastATXSeq reads the end of the feed of ATXs.
func LastATXSeq(ctx context.Context, q store.Querier) (int64, error) {
	return store.Query[int64](ctx, q, statement("last_atx_seq")).One()
}

// ATXsAfter reads the feed of ATXs.
func ATXsAfter(ctx context.Context, q store.Querier, seq int64, limit int) (out []Indexed, _ error) {
	add := func(row *Indexed) { out = append(out, *row) }
	if err := indexed(ctx, q, add, statement("atxs_after"), seq, limit); err != nil {
		return nil, fmt.Errorf("read atxs: %w", err)
	}
	return out, nil
}

// EpochATXs reads the ATXs of a publish epoch after a place in the feed, in the feed's order. A batch is
// not empty, and is valid only during the call.
func EpochATXs(ctx context.Context, q store.Querier, publish wire.EpochID, after int64, yield func([]Indexed)) error {
	var batch []Indexed
	add := func(row *Indexed) {
		if batch = append(batch, *row); len(batch) == indexedBatch {
			yield(batch)
			batch = batch[:0]
		}
	}
	after, err := readChunks(ctx, q, publish, after, allChunks, add)
	if err == nil {
		err = indexed(ctx, q, add, statement("epoch_atxs"), int64(publish), after)
	}
	if err != nil {
		return fmt.Errorf("read atxs of epoch %d: %w", publish, err)
	}
	if len(batch) > 0 {
		yield(batch)
	}
	return nil
}

// indexed decodes the rows itself: without chunks a start reads ten million, and Scan takes several times as long.
func indexed(ctx context.Context, q store.Querier, yield func(*Indexed), sql string, args ...any) error {
	rows, err := q.Query(ctx, sql, append([]any{pgx.QueryResultFormats{pgx.BinaryFormatCode}}, args...)...)
	if err != nil {
		return err
	}
	defer rows.Close()
	var row Indexed
	for rows.Next() {
		if err := row.decode(rows.RawValues()); err != nil {
			return err
		}
		yield(&row)
	}
	return rows.Err()
}

// decode reads two IDs and eight bigints.
func (a *Indexed) decode(columns [][]byte) error {
	var numbers [8]uint64
	for i, column := range columns[2:] {
		if len(column) != 8 {
			return fmt.Errorf("column %d: expected a bigint, got %d bytes", i+3, len(column))
		}
		numbers[i] = binary.BigEndian.Uint64(column)
	}
	if len(columns[0]) != len(a.ID) || len(columns[1]) != len(a.NodeID) {
		return fmt.Errorf("expected IDs of %d bytes, got %d and %d", len(a.ID), len(columns[0]), len(columns[1]))
	}
	a.ID = wire.ATXID(columns[0])
	a.NodeID = wire.NodeID(columns[1])
	a.Seq = int64(numbers[0])
	a.Target = wire.EpochID(numbers[1]) + 1
	a.Weight = numbers[2]
	a.BaseHeight = numbers[3]
	a.Ticks = numbers[4]
	a.Nonce = numbers[5]
	a.Received = int64(numbers[6])
	a.Units = uint32(numbers[7])
	return nil
}
