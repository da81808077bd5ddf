package consensus

import (
	"context"
	"math"
	"sort"
	"strings"

	"github.com/jackc/pgx/v5"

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
}

// maxOffset prevents an overflow of offset plus limit; no table has so many rows.
const maxOffset = math.MaxInt64 >> 1

// layerList identifies a list of layers.
type layerList struct {
	from, to   wire.LayerID
	descending bool
}

// Layers lists the layers from to to, both included. There is one row for each stored block of a
// layer, but at least one (spec 09 §3.3). An offset needs two queries: run it in a repeatable-read transaction.
func Layers(ctx context.Context, q store.Querier, from, to wire.LayerID, p Page) ([]Layer, error) {
	list := layerList{from, to, p.Descending}
	if p.Offset == 0 || from >= to {
		return list.page(ctx, q, p.Limit, p.Offset)
	}
	spans, err := store.Query[span](ctx, q, list.ordered(statement("layer_spans")), from, to, p.Offset).All()
	if err != nil {
		return nil, err
	}
	all := list.countRows(spans)
	rowsOfFirst := func(layers int) int64 { return all - list.withoutFirst(layers).countRows(spans) }
	skipped := sort.Search(int(to-from), func(layers int) bool { return rowsOfFirst(layers+1) > p.Offset })
	return list.withoutFirst(skipped).page(ctx, q, p.Limit, p.Offset-rowsOfFirst(skipped))
}

// span adds the same number of rows to the list for each of its layers.
type span struct{ First, Last, Rows int64 }

func (l layerList) countRows(spans []span) (rows int64) {
	for _, s := range spans {
		shared := min(s.Last, int64(l.to)) - max(s.First, int64(l.from)) + 1
		rows += max(0, shared) * s.Rows
	}
	return rows
}

// withoutFirst returns the rest of a list that has more than that many layers.
func (l layerList) withoutFirst(layers int) layerList {
	if l.descending {
		l.to -= wire.LayerID(layers)
	} else {
		l.from += wire.LayerID(layers)
	}
	return l
}

// ordered gives a descending statement the order of the list.
func (l layerList) ordered(sql string) string {
	if l.descending {
		return sql
	}
	return strings.ReplaceAll(sql, " DESC", "")
}

func (l layerList) page(ctx context.Context, q store.Querier, limit, offset int64) ([]Layer, error) {
	sql := l.ordered(statement("layers"))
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
