package syncing

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// processTimeout is for one request. Votes may change the state of earlier layers.
const processTimeout = 5 * time.Minute

// process has consensus process the complete layers (spec 08 §8.6). While the node participates,
// consensus does so itself; only what it left undone for more than zdist layers is repeated. Recent
// layers that are not in the state get the certificates of peers, at once: a node makes blocks only if
// it has applied the layer before.
//
// All are processed with one request, and so are their missing blocks: for one layer after another,
// a node would wait most of the time.
func (s *Syncer) process(ctx context.Context, p *catchup.Progress) error {
	applied, err := s.deps.Applied(ctx)
	if err != nil {
		return err
	}
	synced, params := s.Status().Synced, &s.cfg.Network
	last := wire.LayerID(0) // to be processed
	for layer := max(min(p.Processed, applied), params.EffectiveGenesis()) + 1; layer <= s.complete; layer++ {
		age := uint32(p.Current - layer)
		certified := false
		if age < params.Tortoise.Hdist {
			if certified, err = s.certify(ctx, layer); err != nil {
				return err
			}
		}
		if !certified && layer <= p.Processed {
			continue
		}
		if !certified && synced && age <= params.Tortoise.Zdist {
			break // hare may still decide it
		}
		last = max(p.Processed, layer)
	}
	if last == 0 {
		return nil
	}
	missing, err := s.processLayers(ctx, p.Processed+1, last)
	if err != nil {
		return err
	}
	p.Processed = last
	return s.fetchBlocks(ctx, last, missing)
}

// processLayers processes layers at once, and returns the blocks that the state lacks.
func (s *Syncer) processLayers(ctx context.Context, first, last wire.LayerID) ([]wire.BlockID, error) {
	ctx, cancel := context.WithTimeout(ctx, processTimeout)
	defer cancel()
	reply, err := bus.Request(ctx, s.deps.Bus, contract.ProcessLayer(),
		contract.ProcessRequest{Layer: last, From: first})
	if err != nil {
		return nil, fmt.Errorf("process layers %s to %s: %w", first, last, err)
	}
	s.deps.Log.Debug("missed layers processed", telemetry.KeyLayer, last, "from", first)
	return reply.Missing, nil
}

// fetchBlocks fetches the blocks that the state lacks, and has it follow. Later layers report blocks
// that no peer provides again.
func (s *Syncer) fetchBlocks(ctx context.Context, last wire.LayerID, missing []wire.BlockID) error {
	if len(missing) == 0 {
		return nil
	}
	request := contract.FetchRequest{
		Hashes: store.Column(missing, func(id *wire.BlockID) wire.Hash32 { return wire.Pad32(*id) }),
	}
	if !slices.Contains(s.deps.Peers.Fetch(ctx, wire.HintBlock, request).Outcomes, contract.FetchStored) {
		return ctx.Err()
	}
	_, err := s.processLayers(ctx, last, last)
	return err
}

// certify imports the certificate of a recent layer, for which the node has neither one nor an
// output of hare, and fetches its block. It returns false if there is none: then the votes of later
// layers decide.
func (s *Syncer) certify(ctx context.Context, layer wire.LayerID) (bool, error) {
	rows, err := s.deps.Store(ctx).Certificates(layer)
	if err != nil || len(rows) > 0 {
		return false, err
	}
	for block, holders := range s.certified(ctx, layer) {
		for _, id := range holders {
			certificate, err := s.deps.Peers.Certificate(ctx, id, layer, block)
			if err != nil {
				s.deps.Log.Debug("fetching a certificate failed", telemetry.KeyPeer, id, telemetry.KeyLayer, layer,
					telemetry.KeyErr, err)
				continue
			}
			data := contract.LayerData{Layer: layer, Certificate: codec.MustEncode(&certificate)}
			result, err := bus.Request(ctx, s.deps.Bus, contract.ImportLayer(), data)
			if err != nil {
				return false, fmt.Errorf("import certificate: %w", err)
			}
			if result.Action != validation.Accept {
				continue
			}
			if !wire.IsZero(block) {
				s.deps.Peers.Fetch(ctx, wire.HintBlock, contract.FetchRequest{
					Hashes: []wire.Hash32{wire.Pad32(block)}, Peers: []string{id.String()},
				})
			}
			return true, nil
		}
	}
	return false, nil
}

// certified returns the blocks for which peers have certificates, with these peers.
func (s *Syncer) certified(ctx context.Context, layer wire.LayerID) map[wire.BlockID][]peer.ID {
	blocks := make(map[wire.BlockID][]peer.ID)
	for id, opinion := range s.opinions(ctx, layer) {
		if opinion.Certified != nil {
			blocks[*opinion.Certified] = append(blocks[*opinion.Certified], id)
		}
	}
	return blocks
}

// opinions returns those of the best peers that reply.
func (s *Syncer) opinions(ctx context.Context, layer wire.LayerID) map[peer.ID]wire.LayerOpinion {
	opinions := make(map[peer.ID]wire.LayerOpinion)
	each(s.bestPeers(), func(id peer.ID, lock *sync.Mutex) {
		if opinion, err := s.deps.Peers.Opinion(ctx, id, layer); err == nil {
			lock.Lock()
			defer lock.Unlock()
			opinions[id] = opinion
		}
	})
	return opinions
}
