package syncing

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// epochsAhead is the number of small epochs that are fetched together: their ATXs take longer to
	// request than to validate.
	epochsAhead = 8
	// largeEpoch is the number of ATXs from which epochs are fetched one by one, to limit the memory of lists.
	largeEpoch = 1 << 15
	// firstATXs of each epoch are fetched before the others. They bring the PoET proofs that the others
	// would lack too, and be validated twice for.
	firstATXs = 8
)

// completeEpochs fetches the ATXs of all past epochs, each once (spec 08 §8.3 step 1).
func (s *Syncer) completeEpochs(ctx context.Context, p catchup.Progress) error {
	params := &s.cfg.Network
	if s.epoch == 0 {
		last, err := s.deps.Epochs.Last(ctx)
		if err != nil {
			return err
		}
		s.epoch = max(last+1, params.Epoch(params.EffectiveGenesis()))
	}
	end := params.Epoch(p.Current)
	listed, err := s.listEpochs(ctx, s.epoch, min(s.epoch+1, end))
	for err == nil && len(listed) > 0 {
		listed, err = s.fetchAndList(ctx, listed, end)
	}
	return err
}

// fetchAndList completes consecutive epochs, and meanwhile lists the next ones before end.
func (s *Syncer) fetchAndList(ctx context.Context, listed []*download, end wire.EpochID) (next []*download, _ error) {
	last, count := listed[len(listed)-1], wire.EpochID(epochsAhead)
	if last.Len() >= largeEpoch {
		count = 1
	}
	var listing actor.Group
	listing.Go(func() (err error) {
		next, err = s.listEpochs(ctx, last.publish+1, min(last.publish+1+count, end))
		return err
	})
	err := s.fetchEpochs(ctx, listed)
	if err == nil {
		s.epoch = last.publish + 1
		err = s.deps.Epochs.Record(ctx, last.publish)
	}
	err = errors.Join(err, listing.Wait())
	return next, err
}

func (s *Syncer) listEpochs(ctx context.Context, first, end wire.EpochID) (downloads []*download, _ error) {
	for publish := first; publish < end; publish++ {
		downloads = append(downloads, s.newDownload(publish, time.Time{})) // all lists are complete by now
	}
	return downloads, forAll(ctx, downloads, s.listATXs)
}

func (s *Syncer) fetchEpochs(ctx context.Context, downloads []*download) error {
	first := downloads[0].missing()
	if err := s.fetchInOrder(ctx, []part{{downloads[0], first[:min(len(first), firstATXs)]}}); err != nil {
		return err
	}
	if err := s.fetchInOrder(ctx, interleave(downloads)); err != nil {
		return err
	}
	return forAll(ctx, downloads, s.finish)
}

// part has some ATXs of an epoch.
type part struct {
	of  *download
	ids []wire.ATXID
}

// interleave orders the missing ATXs by epoch, with the firstATXs of each one epoch early.
func interleave(downloads []*download) (parts []part) {
	for _, d := range downloads {
		missing := d.missing()
		first := min(len(missing), firstATXs)
		parts = slices.Insert(parts, max(len(parts)-1, 0), part{d, missing[:first]})
		parts = append(parts, part{d, missing[first:]})
	}
	return parts
}

// fetchInOrder makes one attempt at each ATX, without a pause between parts.
func (s *Syncer) fetchInOrder(ctx context.Context, parts []part) error {
	var ids []wire.ATXID
	for _, p := range parts {
		ids = append(ids, p.ids...)
	}
	outcomes, err := s.fetchATXs(ctx, ids)
	if err != nil {
		return err
	}
	for _, p := range parts {
		p.of.record(p.ids, outcomes)
		outcomes = outcomes[len(p.ids):]
	}
	return nil
}

func forAll(ctx context.Context, downloads []*download, f func(context.Context, *download) error) error {
	var group actor.Group
	for _, d := range downloads {
		group.Go(func() error { return f(ctx, d) })
	}
	return group.Wait()
}
