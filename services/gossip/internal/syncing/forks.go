package syncing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	ruleHashes = "false_layer_hashes"
	// restFactor is how many times longer than a comparison took the next one with that peer waits. A peer can claim
	// any fork for ever.
	restFactor = 4
)

// compareMeshes starts to compare the mesh of a node that participates with the meshes of its peers (spec 08 §9). From
// a peer that differs it fetches what it lacks since they agreed; consensus then counts all votes.
func (s *Syncer) compareMeshes(ctx context.Context, p catchup.Progress) {
	if s.cfg.DisableMeshAgreement || p.Processed <= s.cfg.Network.EffectiveGenesis()+1 {
		return
	}
	layer := p.Processed - 1 // opinions on the layer after it name its hash
	own, ok := s.localHashes(ctx).Hash(layer)
	if !ok {
		return
	}
	s.update(func() { s.forks.Purge(s.deps.Now().Add(-s.cfg.MaxStale), nil) })
	peers := s.deps.Peers.Ranked(peer.RedundantPeers)
	for _, id := range peers[:min(len(peers), peer.RedundantPeers)] {
		if s.forkTurns.tryAcquire(id) != nil {
			continue // the last comparison with this peer has not ended
		}
		s.tasks.Spawn(func() {
			defer s.forkTurns.release(id)
			s.perform(ctx, id, func(ctx context.Context, from peer.ID) (bool, error) {
				return true, s.compareWith(ctx, from, layer, own)
			})
		})
	}
}

// compareWith imports the data of a peer whose hash of a layer differs from the node's own. It then rests, so that a
// peer cannot keep the node busy with forks.
func (s *Syncer) compareWith(ctx context.Context, from peer.ID, layer wire.LayerID, own wire.Hash32) error {
	opinion, err := s.deps.Peers.Opinion(ctx, from, layer+1)
	if err != nil {
		return err
	}
	theirs := catchup.Opinion{Peer: from, Hash: opinion.PrevAggHash}
	worthImporting := false
	s.update(func() { worthImporting = s.forks.Worth(s.deps.Now(), layer, own, theirs, nil) })
	if !worthImporting {
		return nil
	}
	fork, err := s.findFork(ctx, layer, theirs)
	if errors.Is(err, catchup.ErrPeerChanged) { // an honest peer would have had to revert just now
		s.deps.Peers.Fault(from, ruleHashes)
	}
	if err != nil {
		return fmt.Errorf("find fork before layer %s: %w", layer, err)
	}
	start := time.Now()
	if err = s.importFork(ctx, from, span{fork, layer}); err == nil {
		s.deps.Log.Info("mesh of a peer differs; its ballots were imported", telemetry.KeyPeer, from,
			telemetry.KeyLayer, layer, "fork", fork)
		s.update(func() { s.forks.Resynced(s.deps.Now(), layer, theirs.Hash) })
	}
	return errors.Join(err, actor.Sleep(ctx, restFactor*time.Since(start)))
}

// findFork returns the last layer on which a peer and the node agree.
func (s *Syncer) findFork(ctx context.Context, layer wire.LayerID, o catchup.Opinion) (wire.LayerID, error) {
	local := s.localHashes(ctx)
	search := catchup.NewForkFinder(s.cfg.Network.EffectiveGenesis()).Search(o.Peer, layer, o.Hash, local)
	for request, ok := search.Next(); ok; request, ok = search.Next() {
		hashes, err := s.deps.Peers.MeshHashes(ctx, o.Peer, request)
		if err != nil {
			return 0, err
		}
		if err := local.read(request); err != nil {
			return 0, err
		}
		search.Receive(s.deps.Now(), hashes)
	}
	return search.Fork()
}

// importFork fetches the ballots of a peer from the layer on in which its mesh differs. The peer
// must first provide the ATXs that it has counted.
func (s *Syncer) importFork(ctx context.Context, from peer.ID, disputed span) error {
	e, err := s.readEpoch(ctx, s.cfg.Network.Epoch(disputed.last)-1)
	if err != nil {
		return err
	}
	if _, err := s.fetchListedATXs(ctx, &claim{from: from, kind: wire.HintATX}, []epoch{e}); err != nil {
		return err
	}
	end := s.current() - 1
	for after := disputed.after; after < end; {
		layers := spanOf(after, end)
		lists, err := s.listBallots(ctx, from, layers)
		if err == nil {
			err = s.fetchListedBallots(ctx, from, slices.Concat(lists...))
		}
		if err != nil && !errors.Is(err, errUnavailable) { // later ballots may build on others
			return fmt.Errorf("fetch ballots of %s: %w", layers, err)
		}
		after = layers.last
	}
	return nil
}

func (s *Syncer) localHashes(ctx context.Context) *localHashes {
	return &localHashes{store: s.deps.Store(ctx), known: make(map[wire.LayerID]wire.Hash32)}
}

// localHashes implements catchup.Hashes.
type localHashes struct {
	store fetch.Store
	known map[wire.LayerID]wire.Hash32
}

// Hash implements catchup.Hashes. A hash that cannot be read counts as missing.
func (h *localHashes) Hash(layer wire.LayerID) (wire.Hash32, bool) {
	if _, ok := h.known[layer]; !ok {
		_ = h.readLayers([]wire.LayerID{layer})
	}
	hash, ok := h.known[layer]
	return hash, ok
}

// read reads the hashes that a response is compared with at once.
func (h *localHashes) read(request wire.MeshHashRequest) error {
	layers, err := fetch.MeshHashLayers(request)
	if err != nil {
		return err
	}
	return h.readLayers(layers)
}

func (h *localHashes) readLayers(layers []wire.LayerID) error {
	hashes, err := h.store.AggregatedHashes(layers)
	for layer, hash := range hashes {
		h.known[layer] = hash
	}
	return err
}
