package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var summarySQL = statement("summary")

// Summary is the present state of a layer.
type Summary struct {
	Layer   wire.LayerID
	Ballots int64
	// Decided is set if hare has terminated. Output is its block; zero for an empty layer.
	Decided   bool
	Output    wire.BlockID
	Certified bool
	Processed bool
}

// Summaries returns one summary for each of the layers from to to, both included.
func Summaries(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Summary, error) {
	rows, err := q.Query(ctx, summarySQL, int64(from), int64(to))
	if err != nil {
		return nil, fmt.Errorf("read summaries: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s Summary, err error) {
		var layer int64
		var block []byte
		if err = row.Scan(&layer, &s.Ballots, &block, &s.Certified, &s.Processed); err != nil {
			return s, err
		}
		s.Layer = wire.LayerID(layer)
		if block != nil {
			s.Decided, s.Output = true, wire.BlockID(block)
		}
		return s, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read summaries: %w", err)
	}
	return out, nil
}
