package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Summary is the current state of a layer.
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
	var out []Summary
	var output *wire.BlockID
	err := store.Query[Summary](ctx, q, statement("summary"), from, to).IntoNamed(func(s *Summary) store.Columns {
		return store.Columns{
			"layer":     &s.Layer,
			"ballots":   &s.Ballots,
			"block":     &output,
			"certified": &s.Certified,
			"processed": &s.Processed,
		}
	}).Each(func(s Summary) {
		if output != nil {
			s.Decided = true
			s.Output = *output
		}
		out = append(out, s)
	})
	return out, err
}
