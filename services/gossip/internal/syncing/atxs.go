package syncing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// followATXs completes the ATXs of the current epoch while they are published, and those of the
// last one, until ctx ends (spec 08 §8.3 step 2).
func (s *Syncer) followATXs(ctx context.Context) {
	clock := s.cfg.Network.Clock()
	for ctx.Err() == nil {
		publish, next := s.published(clock.LayerAt(s.deps.Now()))
		epoch, cancel := context.WithTimeout(ctx, clock.Until(s.deps.Now(), next))
		err := error(nil)
		if publish > 0 {
			err = s.followEpoch(epoch, publish, clock.Start(s.cfg.Network.FirstLayer(publish+2)))
		}
		if err == nil {
			<-epoch.Done()
		} else if epoch.Err() == nil {
			s.deps.Log.Warn("fetching ATXs failed; retrying", telemetry.KeyEpoch, publish, telemetry.KeyErr, err)
			_ = actor.Sleep(epoch, s.cfg.Interval)
		}
		cancel()
	}
}

// published returns the epoch whose ATXs are followed in a layer, and the layer in which the next
// epoch's are.
func (s *Syncer) published(layer wire.LayerID) (publish wire.EpochID, next wire.LayerID) {
	params := &s.cfg.Network
	publish = params.Epoch(layer)
	offset := wire.LayerID(float64(params.LayersPerEpoch)*s.cfg.EpochEndFraction) + 1
	if begin := params.FirstLayer(publish) + offset; layer < begin {
		return max(publish, 1) - 1, begin
	}
	return publish, params.FirstLayer(publish+1) + offset
}

// download has the ATXs that were published in one epoch.
type download struct {
	*catchup.Download
	publish wire.EpochID
	stored  map[wire.ATXID]bool
}

// newDownload returns one that is complete with a list from after the given time.
func (s *Syncer) newDownload(publish wire.EpochID, until time.Time) *download {
	return &download{Download: catchup.NewDownload(s.cfg.ATXs, until, nil, nil), publish: publish}
}

func (d *download) missing() []wire.ATXID {
	return d.Next(func(id wire.ATXID) bool { return d.stored[id] })
}

// record adds the outcomes of fetching some ATXs.
func (d *download) record(ids []wire.ATXID, outcomes []contract.FetchOutcome) {
	for i, id := range ids {
		if outcomes[i] == contract.FetchStored {
			d.stored[id] = true
		} else {
			d.Failed(id, outcomes[i] == contract.FetchRejected)
		}
	}
}

// followEpoch fetches the ATXs of an epoch, until a list from after the given time is complete.
func (s *Syncer) followEpoch(ctx context.Context, publish wire.EpochID, until time.Time) error {
	d := s.newDownload(publish, until)
	if err := s.listATXs(ctx, d); err != nil {
		return err
	}
	return s.finish(ctx, d)
}

// finish fetches the listed ATXs, and further lists until the download is done (spec 08 §8.4).
func (s *Syncer) finish(ctx context.Context, d *download) error {
	for {
		for missing := d.missing(); len(missing) > 0; missing = d.missing() {
			for batch := range slices.Chunk(missing, max(s.cfg.ATXs.Batch, 1)) {
				outcomes, err := s.fetchATXs(ctx, batch)
				if err != nil {
					return err
				}
				d.record(batch, outcomes)
			}
			d.Persist() // drops the ATXs that cannot be fetched
		}
		if d.Done() {
			s.deps.Log.Info("ATXs complete", telemetry.KeyEpoch, d.publish, "count", len(d.stored))
			return nil
		}
		if actor.Sleep(ctx, vary(d.Wait())) != nil {
			return ctx.Err()
		}
		if err := s.listATXs(ctx, d); err != nil {
			return err
		}
	}
}

// listATXs reads the lists of some peers, one after another because they are large, and the node's own.
func (s *Syncer) listATXs(ctx context.Context, d *download) (err error) {
	peers := s.deps.Peers.Best(s.cfg.ATXPeers)
	if len(peers) == 0 {
		return errNoPeers
	}
	for _, id := range peers {
		ids, err := s.deps.Peers.EpochATXs(ctx, id, d.publish)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			s.deps.Log.Debug("listing ATXs failed", telemetry.KeyPeer, id, telemetry.KeyEpoch, d.publish,
				telemetry.KeyErr, err)
			continue
		}
		d.Listed(s.deps.Now(), ids)
	}
	d.stored, err = s.storedATXs(ctx, d.publish)
	return err
}

func (s *Syncer) storedATXs(ctx context.Context, publish wire.EpochID) (map[wire.ATXID]bool, error) {
	ids, err := s.deps.Store(ctx).EpochATXs(publish)
	if err != nil {
		return nil, err
	}
	stored := make(map[wire.ATXID]bool, ids.Count)
	for piece, err := range ids.Pieces {
		if err != nil {
			return nil, err
		}
		for _, id := range piece {
			stored[wire.ATXID(id)] = true
		}
	}
	return stored, nil
}

func (s *Syncer) fetchATXs(ctx context.Context, ids []wire.ATXID) ([]contract.FetchOutcome, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	hashes := store.Column(ids, func(id *wire.ATXID) wire.Hash32 { return wire.Hash32(*id) })
	reply := s.deps.Peers.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: hashes})
	if ctx.Err() != nil {
		return nil, fmt.Errorf("fetch ATXs: %w", ctx.Err())
	}
	return reply.Outcomes, nil
}
