package health

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var signsSQL = statement("signs")

// Signs has the times until which services are known to be alive, by the clock of the database;
// nil if a service left none.
type Signs struct {
	Consensus, State, PoET, Activation, Worker *time.Time
	// Beacon is set if the epoch's beacon is known.
	Beacon bool
	Now    time.Time
}

// Read reads the signs of life in an epoch.
func Read(ctx context.Context, q store.Querier, epoch wire.EpochID) (s Signs, err error) {
	if err := q.QueryRow(ctx, signsSQL, int64(epoch)).Scan(&s.Consensus, &s.State, &s.PoET, &s.Activation, &s.Worker,
		&s.Beacon, &s.Now); err != nil {
		return s, fmt.Errorf("read signs of life: %w", err)
	}
	return s, nil
}
