package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// maxSession is longer than any session of the console. Rows that expire later could end the sessions of the future.
const maxSession = 24 * time.Hour

// serveSessions stores the sessions that users of the console end, since the gateway cannot write tables.
func (s *Service) serveSessions(ctx context.Context) error {
	_, err := bus.Serve(ctx, s.deps.Bus, contract.EndSession(), bus.Queue{Length: 64}, s.endSession)
	return err
}

func (s *Service) endSession(ctx context.Context, r contract.EndSessionRequest) (contract.None, error) {
	if left := time.Until(r.Expires); left > maxSession {
		return contract.None{}, bus.Errorf(bus.BadRequest, "the session expires in %v, expected at most %v",
			left, maxSession)
	}
	return contract.None{}, db.EndSession(ctx, s.deps.DB, r)
}
