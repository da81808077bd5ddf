package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Beacon returns the beacon of an epoch; zero if it is unknown.
func Beacon(ctx context.Context, q store.Querier, epoch wire.EpochID) (wire.Beacon, error) {
	return store.Query[wire.Beacon](ctx, q, statement("beacon"), epoch).OrZero()
}

// HasBallots reports whether a layer from first to last has a ballot.
func HasBallots(ctx context.Context, q store.Querier, first, last wire.LayerID) (bool, error) {
	return store.Query[bool](ctx, q, statement("has_ballots"), first, last).One()
}
