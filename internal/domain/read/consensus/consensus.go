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

// LastBallotLayer returns the highest layer with a ballot, or 0.
func LastBallotLayer(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_ballot_layer")).One()
}

// AggregatedHashes reads the opinion hashes with which layers were applied, for the layers from to to,
// both included. Layers without one are omitted.
func AggregatedHashes(
	ctx context.Context, q store.Querier, from, to wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return store.Map[wire.LayerID, wire.Hash32](ctx, q, statement("aggregated_hashes"), from, to)
}

// AggregatedHashesOf is AggregatedHashes for single layers.
func AggregatedHashesOf(
	ctx context.Context, q store.Querier, layers []wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return store.Map[wire.LayerID, wire.Hash32](ctx, q, statement("aggregated_hashes_of"), layers)
}

// Beacon returns the beacon of an epoch; zero if it is unknown.
func Beacon(ctx context.Context, q store.Querier, epoch wire.EpochID) (wire.Beacon, error) {
	return store.Query[wire.Beacon](ctx, q, statement("beacon"), epoch).OrZero()
}

// HasBallots reports whether a layer from first to last has a ballot.
func HasBallots(ctx context.Context, q store.Querier, first, last wire.LayerID) (bool, error) {
	return store.Query[bool](ctx, q, statement("has_ballots"), first, last).One()
}

// Pruned reports whether the ballots of a layer were deleted.
func Pruned(ctx context.Context, q store.Querier, layer wire.LayerID) (bool, error) {
	return store.Query[bool](ctx, q, statement("pruned"), layer).One()
}
