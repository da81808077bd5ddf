package syncing

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errUnavailable = errors.New("peer lists ATXs that it does not provide")

// compare compares the mesh of a node that participates with those of its peers (spec 08 §9). From
// a peer that differs it fetches what it lacks since they agreed; consensus then counts all votes.
func (s *Syncer) compare(ctx context.Context, p catchup.Progress) {
	if !s.cfg.CompareMesh || !s.Status().Synced || p.Processed <= s.cfg.Network.EffectiveGenesis()+1 {
		return
	}
	layer := p.Processed - 1 // opinions on the layer after it name its hash
	local := &localHashes{store: s.deps.Store(ctx), known: make(map[wire.LayerID]wire.Hash32)}
	own, ok := local.Hash(layer)
	if !ok {
		return
	}
	var opinions []catchup.Opinion
	for id, opinion := range s.opinions(ctx, layer+1) {
		opinions = append(opinions, catchup.Opinion{Peer: id, Hash: opinion.PrevAggHash})
	}
	if !catchup.Disputed(own, opinions) {
		return
	}
	used := make(map[peer.ID]struct{})
	for _, o := range opinions {
		if !s.forks.Worth(s.deps.Now(), layer, own, o, used) {
			continue
		}
		fork, err := s.importFork(ctx, layer, o, local)
		if err != nil {
			s.deps.Log.Debug("mesh of a peer differs, but was not imported", telemetry.KeyPeer, o.Peer,
				telemetry.KeyLayer, layer, telemetry.KeyErr, err)
			continue
		}
		s.deps.Log.Info("mesh of a peer differs; its ballots were imported", telemetry.KeyPeer, o.Peer,
			telemetry.KeyLayer, layer, "fork", fork)
		used[o.Peer] = struct{}{}
		s.forks.Resynced(s.deps.Now(), layer, o.Hash)
	}
	s.forks.ClearAgreements()
	s.forks.Purge(s.deps.Now().Add(-s.cfg.MaxStale), nil)
}

// importFork fetches the ballots of a peer from the layer on in which its mesh differs. The peer
// must first provide the ATXs that it has counted.
func (s *Syncer) importFork(
	ctx context.Context, layer wire.LayerID, o catchup.Opinion, local *localHashes,
) (fork wire.LayerID, err error) {
	if err := s.importATXs(ctx, o.Peer, s.cfg.Network.Epoch(layer)-1); err != nil {
		return 0, err
	}
	search := s.forks.Search(o.Peer, layer, o.Hash, local)
	for {
		request, ok := search.Next()
		if !ok {
			break
		}
		hashes, err := s.deps.Peers.MeshHashes(ctx, o.Peer, request)
		if err == nil {
			err = local.read(request)
		}
		if err != nil {
			search.Fail(err)
			continue
		}
		search.Receive(s.deps.Now(), hashes)
	}
	if fork, err = search.Fork(); err != nil {
		return 0, err
	}
	return fork, s.completeAgain(ctx, fork, s.complete, func() []peer.ID { return []peer.ID{o.Peer} })
}

func (s *Syncer) importATXs(ctx context.Context, from peer.ID, publish wire.EpochID) error {
	ids, err := s.deps.Peers.EpochATXs(ctx, from, publish)
	if err != nil {
		return err
	}
	stored, err := s.storedATXs(ctx, publish)
	if err != nil {
		return err
	}
	request := contract.FetchRequest{Peers: []string{from.String()}}
	for _, id := range ids {
		if !stored[id] {
			request.Hashes = append(request.Hashes, wire.Hash32(id))
		}
	}
	for _, outcome := range s.deps.Peers.Fetch(ctx, wire.HintATX, request).Outcomes {
		if outcome != contract.FetchStored {
			return errUnavailable
		}
	}
	return nil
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
