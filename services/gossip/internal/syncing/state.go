package syncing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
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
	params := &s.cfg.Network
	// Certificates are only adopted for the layers after recent.
	recent := block.AdoptsAfter(p.Current, params.EffectiveGenesis(), params.Tortoise.Hdist)
	open := span{max(min(p.Processed, applied), recent), p.LastSynced}
	if err := s.fetchCertificates(ctx, open); err != nil {
		return err
	}
	last := p.LastSynced
	if s.Status().Synced { // hare may still decide the last zdist layers
		last = min(last, p.Current-min(p.Current, wire.LayerID(params.Tortoise.Zdist)+1))
	}
	// A newly imported certificate needs processing, even if its layer was processed before.
	var certified wire.LayerID
	s.update(func() {
		certified = s.certified
		s.certified = 0
	})
	if last <= p.Processed && certified == 0 {
		return nil
	}
	last = max(last, certified, p.Processed)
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
	s.update(func() { s.processed = max(s.processed, last) })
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
		Hashes: slicesx.Map(missing, func(id *wire.BlockID) wire.Hash32 { return wire.Pad32(*id) }),
	}
	if !slices.Contains(s.deps.Peers.Fetch(ctx, wire.HintBlock, request).Outcomes, contract.FetchStored) {
		return ctx.Err()
	}
	_, err := s.processLayers(ctx, last, last)
	return err
}
