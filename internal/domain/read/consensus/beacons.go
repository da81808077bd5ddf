package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of beacons.
var (
	beaconSQL     = statement("beacon")
	hasBallotsSQL = statement("has_ballots")
)

// Beacon returns the beacon of an epoch; zero if it is unknown.
func Beacon(ctx context.Context, q store.Querier, epoch wire.EpochID) (b wire.Beacon, _ error) {
	if err := q.QueryRow(ctx, beaconSQL, int64(epoch)).Scan(store.Fixed(b[:])); err != nil && !store.NotFound(err) {
		return b, fmt.Errorf("read beacon of epoch %d: %w", epoch, err)
	}
	return b, nil
}

// HasBallots reports whether a layer from first to last has a ballot.
func HasBallots(ctx context.Context, q store.Querier, first, last wire.LayerID) (found bool, _ error) {
	if err := q.QueryRow(ctx, hasBallotsSQL, int64(first), int64(last)).Scan(&found); err != nil {
		return false, fmt.Errorf("read last ballot: %w", err)
	}
	return found, nil
}
