package syncing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// followMalfeasance fetches malfeasance proofs in intervals, until ctx ends (spec 08 §8.7).
func (s *Syncer) followMalfeasance(ctx context.Context) {
	for actor.Sleep(ctx, withJitter(s.cfg.MalfeasanceInterval)) == nil {
		health.Report(ctx, s.deps.Log, "fetching malfeasance proofs", s.fetchProofs(ctx))
	}
}

// fetchProofs fetches the malfeasance proofs that the node lacks. What peers do not deliver is left to the next time.
func (s *Syncer) fetchProofs(ctx context.Context) error {
	stored, err := knownOf(s.deps.Store(ctx).MaliciousIDs())
	if err != nil {
		return err
	}
	take := func(ctx context.Context, from peer.ID) (bool, error) {
		l := s.newListing(from, stored, maxUnknown)
		defer l.close()
		if err := s.deps.Peers.MaliciousIDs(ctx, from, l.add); err != nil {
			return false, fmt.Errorf("list malicious identities: %w", err)
		}
		c := &claim{from: from, kind: wire.HintMalfeasance}
		if err := s.obtain(ctx, c, l.sorted()); err != nil {
			return false, err
		}
		if err := s.obtainOverflow(ctx, c, l); err != nil {
			return false, err
		}
		return true, c.err() // most networks have none, so an empty list counts
	}
	if err := s.runRound(ctx, s.newRound(max(s.cfg.MalfeasancePeers, 1), &s.proofTurns, take)); err != nil {
		s.deps.Log.Debug("malfeasance proofs are not complete", telemetry.KeyErr, err)
	}
	return ctx.Err()
}
