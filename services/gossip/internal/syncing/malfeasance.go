package syncing

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// followMalfeasance fetches malfeasance proofs in intervals, until ctx ends (spec 08 §8.7).
func (s *Syncer) followMalfeasance(ctx context.Context) {
	for actor.Sleep(ctx, vary(s.cfg.MalfeasanceInterval)) == nil {
		if err := s.fetchProofs(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("fetching malfeasance proofs failed; retrying", telemetry.KeyErr, err)
		}
	}
}

// fetchProofs fetches the malfeasance proofs that the node lacks.
func (s *Syncer) fetchProofs(ctx context.Context) error {
	stored, err := s.deps.Store(ctx).MaliciousIDs()
	if err != nil {
		return err
	}
	known := make(map[wire.NodeID]bool, stored.Count)
	for piece, err := range stored.Pieces {
		if err != nil {
			return err
		}
		for _, id := range piece {
			known[wire.NodeID(id)] = true
		}
	}
	for _, from := range s.deps.Peers.Best(s.cfg.MalfeasancePeers) {
		ids, err := s.deps.Peers.MaliciousIDs(ctx, from)
		if err != nil {
			s.deps.Log.Debug("listing malicious identities failed", telemetry.KeyPeer, from, telemetry.KeyErr, err)
			continue
		}
		request := contract.FetchRequest{Peers: []string{from.String()}}
		for _, id := range ids {
			if !known[id] {
				known[id] = true
				request.Hashes = append(request.Hashes, wire.Hash32(id))
			}
		}
		s.deps.Peers.Fetch(ctx, wire.HintMalfeasance, request)
	}
	return ctx.Err()
}
