package activation

import (
	"context"
	"encoding/binary"
	"math"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recordSize is the size of an ATX in a chunk: two IDs and seven bigints, in the order of the statement pack_chunk.
// A constraint of the table allows only whole records.
const recordSize = 2*32 + 7*8

// chunk is a row of atx_chunks. Its bytes are those of the connection, and are valid until the next row.
type chunk struct {
	after  int64
	packed pgtype.DriverBytes
}

// allChunks is no limit for readChunks.
const allChunks = math.MaxInt64

// readChunks reads an epoch's ATXs after a place in the feed, from at most limit chunks. It stops at a missing chunk,
// and returns the place of the last ATX that it has read. Postgres sends a chunk in a fraction of the time that it
// needs for its rows (docs/design/scale.md).
func readChunks(
	ctx context.Context, q store.Querier, publish wire.EpochID, after, limit int64, yield func(*Indexed),
) (last int64, _ error) {
	last = after
	row := Indexed{Target: publish + 1}
	chunks := store.Query[chunk](ctx, q, statement("epoch_chunks"), int64(publish), after, limit).
		Into(func(c *chunk) []any { return []any{&c.after, &c.packed} })
	err := chunks.Each(func(c chunk) {
		if c.after > last {
			return // an earlier chunk is missing
		}
		for record := range slices.Chunk(c.packed, recordSize) {
			row.unpack((*[recordSize]byte)(record))
			if row.Seq > last {
				yield(&row)
				last = row.Seq
			}
		}
	})
	return last, err
}

func (a *Indexed) unpack(record *[recordSize]byte) {
	number := func(i int) uint64 { return binary.BigEndian.Uint64(record[64+8*i:]) }
	a.ID = wire.ATXID(record[:32])
	a.NodeID = wire.NodeID(record[32:64])
	a.Seq = int64(number(0))
	a.Weight = number(1)
	a.BaseHeight = number(2)
	a.Ticks = number(3)
	a.Nonce = number(4)
	a.Received = int64(number(5))
	a.Units = uint32(number(6))
}
