package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Finality says which layers are final. Everything that calls a layer final, verified or confirmed takes it from here.
type Finality struct {
	// Final is the last final layer; 0 if there is none.
	Final wire.LayerID
	// SilentSince is the layer in which a third or more of the weight was found silent, and SilentShare is that part.
	// No further layer becomes final meanwhile. Both are 0 if finality does not wait.
	SilentSince wire.LayerID
	SilentShare float64
}

// ReadFinality reads what consensus has decided. A layer that the state has lost since is not final.
func ReadFinality(ctx context.Context, q store.Querier) (Finality, error) {
	return store.Query[Finality](ctx, q, statement("finality")).OrZero()
}

// LastValidUpTo returns the last layer with a valid block, up to a layer; 0 if there is none.
func LastValidUpTo(ctx context.Context, q store.Querier, last wire.LayerID) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_valid_up_to"), last).One()
}
