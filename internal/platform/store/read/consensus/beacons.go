package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of beacons.
var (
	beaconSQL         = statement("beacon")
	hasBallotsFromSQL = statement("has_ballots_from")
)

// Beacon returns the beacon of an epoch; zero if it is unknown.
func Beacon(ctx context.Context, q store.Querier, epoch wire.EpochID) (b wire.Beacon, _ error) {
	if err := q.QueryRow(ctx, beaconSQL, int64(epoch)).Scan(store.Fixed(b[:])); err != nil && !store.NotFound(err) {
		return b, fmt.Errorf("read beacon of epoch %d: %w", epoch, err)
	}
	return b, nil
}

// HasBallotsFrom reports whether a layer or a later one has a ballot.
func HasBallotsFrom(ctx context.Context, q store.Querier, layer wire.LayerID) (found bool, _ error) {
	if err := q.QueryRow(ctx, hasBallotsFromSQL, int64(layer)).Scan(&found); err != nil {
		return false, fmt.Errorf("read last ballot: %w", err)
	}
	return found, nil
}
