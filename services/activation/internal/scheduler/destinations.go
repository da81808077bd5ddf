package scheduler

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
)

// smeshingWithDestinations is smeshing, with the source of the coinbase that holds.
func (s *Scheduler) smeshingWithDestinations(
	ctx context.Context, r contract.SmeshingRequest,
) (contract.SmeshingReply, error) {
	reply, err := s.smeshing(ctx, r)
	reply.Destinations = s.cfg.Destinations
	if reply.Coinbase != s.cfg.Coinbase {
		reply.Destinations.CoinbaseSource = "reward set-coinbase"
	}
	return reply, err
}
