package consensus

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of the list of layers.
var (
	layersAscSQL     = statement("layers_asc")
	layersDescSQL    = statement("layers_desc")
	layersVersionSQL = statement("layers_version")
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
	var version int64
	if err := q.QueryRow(ctx, layersVersionSQL).Scan(&version); err != nil {
		return nil, fmt.Errorf("read version of layers: %w", err)
	}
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
	sql := layersAscSQL
	if l.descending {
		sql = layersDescSQL
	}
	rows, err := q.Query(ctx, sql, pgx.QueryExecModeCacheDescribe, int64(l.from), int64(l.to), limit,
		min(offset, maxOffset))
	if err != nil {
		return nil, fmt.Errorf("read layers: %w", err)
	}
	out, err := pgx.CollectRows(rows, scanLayer)
	if err != nil {
		return nil, fmt.Errorf("read layers: %w", err)
	}
	return out, nil
}

func scanLayer(row pgx.CollectableRow) (l Layer, err error) {
	var id int64
	var aggregated, applied, root []byte
	if err = row.Scan(&id, &l.Processed, &aggregated, &applied, &root, &l.HasBlock); err != nil {
		return l, err
	}
	l.ID = wire.LayerID(id)
	copy(l.Aggregated[:], aggregated)
	copy(l.StateRoot[:], root)
	copy(l.Applied[:], applied)
	return l, nil
}
