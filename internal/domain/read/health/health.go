package health

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Signs has the times until which services are known to be alive, by the clock of the database;
// nil if a service left none.
type Signs struct {
	Consensus, State, PoET, Activation, Worker *time.Time
	// Beacon is set if the epoch's beacon is known.
	Beacon bool
	Now    time.Time
}

// Read reads the signs of life in an epoch.
func Read(ctx context.Context, q store.Querier, epoch wire.EpochID) (Signs, error) {
	return store.Query[Signs](ctx, q, statement("signs"), epoch).One()
}
