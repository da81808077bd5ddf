package consensus

import (
	"context"
	"math"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Layer is a layer as users see it, from rows of consensus and state.
type Layer struct {
	ID        wire.LayerID
	Processed bool
	// Aggregated and StateRoot are zero if there is none.
	Aggregated wire.Hash32
	StateRoot  wire.Hash32
	// Applied is zero for an empty layer and for one that is not applied.
	Applied wire.BlockID
	// HasBlock is set if at least one block of the layer is stored.
	HasBlock bool
}

// Page selects a part of a list.
type Page struct {
	// Limit is the maximum number of rows, Offset the number of rows to skip.
	Limit, Offset int64
	// Descending reverses the list.
	Descending bool
	// Cursors is optional. With it, a page must be read in a repeatable-read transaction.
	Cursors Cursors
}

// maxOffset prevents an overflow of offset plus limit; no table has so many rows.
const maxOffset = math.MaxInt64 >> 1

// Cursors caches the cursors of lists of layers.
type Cursors = *pagecache.Cursors[layerList, wire.LayerID]

// NewCursors returns an empty cache.
func NewCursors() Cursors { return pagecache.New[layerList, wire.LayerID]() }

// layerList identifies a list of layers.
type layerList struct {
	from, to   wire.LayerID
	descending bool
}

// Layers lists the layers from to to, both included. There is one row for each stored block of a
// layer, but at least one (spec 09 §3.3).
func Layers(ctx context.Context, q store.Querier, from, to wire.LayerID, p Page) ([]Layer, error) {
	list := layerList{from, to, p.Descending}
	if p.Cursors == nil {
		return list.page(ctx, q, p.Limit, p.Offset)
	}
	version, err := store.Query[int64](ctx, q, statement("layers_version")).One()
	if err != nil {
		return nil, err
	}
	// A cursor must not lie between two rows of one layer. One row beyond the limit shows whether the last layer goes
	// on.
	key := func(l *Layer) wire.LayerID { return l.ID }
	found, err := pagecache.ReadRuns(p.Cursors, list, version, p.Offset, key,
		func(after *wire.LayerID, skip int64) ([]Layer, error) {
			return list.behind(after).page(ctx, q, p.Limit+1, skip)
		})
	return found[:min(int64(len(found)), p.Limit)], err
}

// behind returns the part of the list after a layer; all of it if layer is nil.
func (l layerList) behind(layer *wire.LayerID) layerList {
	switch {
	case layer == nil:
	case l.descending:
		l.to = *layer - 1
	default:
		l.from = *layer + 1
	}
	return l
}

func (l layerList) page(ctx context.Context, q store.Querier, limit, offset int64) ([]Layer, error) {
	sql := statement("layers")
	if !l.descending {
		sql = strings.ReplaceAll(sql, " DESC", "")
	}
	return store.Query[Layer](ctx, q, sql, pgx.QueryExecModeCacheDescribe, l.from, l.to, limit, min(offset, maxOffset)).
		IntoNamed(func(row *Layer) store.Columns {
			return store.Columns{
				"layer":           &row.ID,
				"processed":       &row.Processed,
				"aggregated_hash": &row.Aggregated,
				"applied_block":   &row.Applied,
				"state_root":      &row.StateRoot,
				"has_block":       &row.HasBlock,
			}
		}).All()
}
