package bootstrap

import (
	"context"
	"net/http"
	"path"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// refreshTrusted reads the last layer that no vote can change at this node. A later one could be on the losing side of
// a partition, and would bind new nodes to that side for ever (docs/design/consensus.md).
func (s *Service) refreshTrusted(ctx context.Context) error {
	settled, err := consensus.LastSettled(ctx, s.deps.DB)
	if err != nil {
		return err
	}
	layer := settled - min(settled, wire.LayerID(s.cfg.Network.Tortoise.WindowSize)+1)
	hashes, err := consensus.AggregatedHashes(ctx, s.deps.DB, layer, layer)
	if err != nil {
		return err
	}
	var trusted bootstrap.TrustedLayer
	if hash, exists := hashes[layer]; exists { // otherwise the history is shorter than the window
		trusted = bootstrap.TrustedLayer{Layer: layer, Hash: hash}
	}
	s.trusted.Store(&trusted)
	return nil
}

func (s *Service) serveTrustedLayer(w *response, r *http.Request) {
	key := s.keyFor(path.Dir(r.URL.Path))
	trusted := s.trusted.Load()
	if key == nil || trusted == nil {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	current := s.cfg.Network.Epoch(s.cfg.Network.Clock().LayerAt(s.deps.Now()))
	_, _ = w.Write(bootstrap.SignTrustedLayer(key, *trusted, current)) // the node retries
}

func (s *Service) serveHistory(w *response, r *http.Request, last wire.LayerID) {
	switch page, err := s.readHistory(r.Context(), last); {
	case r.Context().Err() != nil:
	case err != nil:
		w.WriteHeader(http.StatusInternalServerError)
	case page == nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		w.Header().Set("Content-Type", "application/octet-stream")
		_, _ = w.Write(page) // the node retries
	}
}

// readHistory returns the page that ends with a layer; nil if the node has not applied that layer.
func (s *Service) readHistory(ctx context.Context, last wire.LayerID) ([]byte, error) {
	s.readingHistory.Lock()
	defer s.readingHistory.Unlock()
	after := bootstrap.HistoryAfter(last, s.cfg.Network.EffectiveGenesis())
	ends := []wire.LayerID{after, last}
	hashes, err := consensus.AggregatedHashesOf(ctx, s.deps.DB, ends)
	if err != nil || len(hashes) < len(ends) {
		return nil, err
	}
	blocks, err := consensus.ValidBlocks(ctx, s.deps.DB, after, last)
	if err != nil {
		return nil, err
	}
	return codec.Encode(&tortoise.History{After: after, Last: last, Before: hashes[after], Blocks: blocks})
}
