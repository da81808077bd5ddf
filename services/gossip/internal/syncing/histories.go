package syncing

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// comparedPeers limits the requests of one comparison. It covers all peers in a small network.
const comparedPeers = 16

// followHistories compares the history with the peers in each layer, until ctx ends. It does not depend on the sync,
// which may never end while the peers are on another fork.
func (s *Syncer) followHistories(ctx context.Context) {
	for range actor.Every(ctx, s.cfg.Network.LayerDuration) {
		var evicted wire.LayerID
		s.update(func() { evicted = s.view.Consensus.Evicted })
		if s.cfg.DisableMeshAgreement || evicted <= s.cfg.Network.EffectiveGenesis() {
			continue
		}
		compared, forked := s.compareHistories(ctx, evicted)
		s.update(func() {
			s.view.ComparedLayer = evicted
			s.view.ComparedPeers = compared
			s.view.ForkedPeers = forked
		})
	}
}

// compareHistories returns how many peers have named a hash for a layer, and how many of them another one than the
// node's. The peers are random, because those that the sync prefers tend to be on the node's side.
func (s *Syncer) compareHistories(ctx context.Context, layer wire.LayerID) (compared, forked uint32) {
	own, ok := s.localHashes(ctx).Hash(layer)
	if !ok || wire.IsZero(own) {
		return 0, 0
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Network.LayerDuration)
	defer cancel()
	peers := slices.Clone(s.deps.Peers.Connected())
	rand.Shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
	var replied, differing atomic.Uint32
	var requests actor.Group
	for _, id := range peers[:min(len(peers), comparedPeers)] {
		requests.Spawn(func() {
			opinion, err := s.deps.Peers.Opinion(ctx, id, layer+1) // it names the hash of the layer before
			if err != nil || wire.IsZero(opinion.PrevAggHash) {
				return
			}
			replied.Add(1)
			if opinion.PrevAggHash != own {
				differing.Add(1)
			}
		})
	}
	requests.Join()
	return replied.Load(), differing.Load()
}
