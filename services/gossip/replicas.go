package gossip

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/gossip/internal/db"
)

// announceInterval is for how long a new replica can be mistaken for a peer.
const announceInterval = time.Second

// mayHaveReplicas reports whether other processes may serve peers from the same database.
func (s *Service) mayHaveReplicas() bool { return s.election != nil && s.cfg.ExclusiveID == "" }

// runNetwork runs the network until ctx ends. A replica first makes itself known, so that its row is there for each
// other replica that it connects to.
func (s *Service) runNetwork(ctx context.Context) error {
	following, ctx := actor.NewGroup(ctx)
	defer following.Stop()
	if s.mayHaveReplicas() {
		id := s.deps.Network.Describe().ID
		for range actor.Every(ctx, announceInterval) {
			if s.announce(ctx, id) {
				break
			}
		}
		following.Spawn(func() {
			for range actor.Every(ctx, announceInterval) {
				s.announce(ctx, id)
			}
		})
	}
	return s.deps.Network.Run(ctx, Handlers{Validate: s.validate, Serve: s.handlers()}) // it also closes the network
}

// announce records this replica and reads the others. It reports whether that has succeeded.
func (s *Service) announce(ctx context.Context, id string) bool {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	others, err := db.Replicas{DB: s.deps.DB}.Announce(ctx, id)
	if err != nil {
		s.deps.Log.Debug("announcing replica failed; retrying", telemetry.KeyErr, err)
		return false
	}
	if known := s.replicas.Load(); known == nil || !slices.Equal(*known, others) {
		s.replicas.Store(&others)
		s.deps.Network.SetReplicas(others)
	}
	return true
}

func (s *Service) isReplica(peer string) bool {
	known := s.replicas.Load()
	return known != nil && slices.Contains(*known, peer)
}
