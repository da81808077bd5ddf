package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Tip is the progress of consensus.
type Tip struct {
	// Processed is the last tallied layer, Latest the last layer with a ballot; 0 if there is none.
	Processed, Latest wire.LayerID
}

// Progress reads the progress of consensus. It leaves out ballots after the current layer, which any identity can send.
func Progress(ctx context.Context, q store.Querier, current wire.LayerID) (Tip, error) {
	return store.Query[Tip](ctx, q, statement("progress"), current).One()
}
