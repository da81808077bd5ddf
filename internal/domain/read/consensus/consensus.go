package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var progressSQL = statement("progress")

// Tip is the progress of consensus.
type Tip struct {
	// Processed is the last tallied layer, Latest the last layer with a ballot; 0 if there is none.
	Processed, Latest wire.LayerID
}

// Progress reads the progress of consensus. It leaves out ballots after the current layer, which any identity can send.
func Progress(ctx context.Context, q store.Querier, current wire.LayerID) (Tip, error) {
	var processed, latest int64
	if err := q.QueryRow(ctx, progressSQL, int64(current)).Scan(&processed, &latest); err != nil {
		return Tip{}, fmt.Errorf("read progress: %w", err)
	}
	return Tip{wire.LayerID(processed), wire.LayerID(latest)}, nil
}
