package syncing

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// windowLayers is the number of layers that are fetched, and then processed, together.
const windowLayers = 64

// completeLayers fetches the ballots of all layers before the current one. While some layers are
// fetched, those after them are listed and those before them are processed, so that consensus does not
// have the ballots of years in memory.
func (s *Syncer) completeLayers(ctx context.Context, p *catchup.Progress) error {
	line := pipeline{listed: p.LastSynced, end: max(p.Current, 1) - 1}
	if line.listed >= line.end {
		return s.process(ctx, p)
	}
	// Consensus ignores ballots that are far ahead of it, so nothing more is fetched while it fails to process layers.
	if p.Processed < p.LastSynced && !s.Status().Synced {
		if err := s.process(ctx, p); err != nil {
			return err
		}
	}
	for line.hasWork() {
		if err := s.advance(ctx, &line, p); err != nil {
			return err
		}
	}
	return nil
}

// pipeline has the work for the three stages of completeLayers: to list, to fetch and to process.
type pipeline struct {
	// The layers after listed, up to end, are yet to be listed.
	listed, end wire.LayerID
	// toFetch is the window that was listed in the last step, or nil.
	toFetch *window
	// toProcess is set if a window was fetched in the last step.
	toProcess bool
}

func (l *pipeline) hasWork() bool { return l.listed < l.end || l.toFetch != nil || l.toProcess }

// advance runs the stages that have work at the same time, and passes the result of each to the next stage.
func (s *Syncer) advance(ctx context.Context, line *pipeline, p *catchup.Progress) error {
	var next *window
	var errList, errFetch, errProcess error
	var stages actor.Group
	if line.listed < line.end {
		stages.Spawn(func() { next, errList = s.listWindow(ctx, line.listed, line.end) })
	}
	if line.toFetch != nil {
		stages.Spawn(func() { errFetch = s.fetchWindow(ctx, line.toFetch) })
	}
	if line.toProcess {
		errProcess = s.process(ctx, p)
	}
	stages.Join()

	if line.toFetch != nil {
		errFetch = s.markComplete(p, line.toFetch.last, errFetch)
	}
	line.toProcess = line.toFetch != nil
	line.toFetch = next
	if next != nil {
		line.listed = next.last
	}
	return errors.Join(errList, errFetch, errProcess)
}

// markComplete records that the layers up to last are complete, unless fetching them has failed. Layers before the
// previous epoch also count after several failures. The votes of more recent ballots still matter, and peers have all
// that these depend on.
func (s *Syncer) markComplete(p *catchup.Progress, last wire.LayerID, failure error) error {
	if s.cfg.Network.Epoch(last)+1 < s.cfg.Network.Epoch(p.Current) {
		failure = s.forgiveAfterRetries(failure)
	}
	if failure != nil {
		return failure
	}
	p.LastSynced = last
	s.update(func() { s.lastComplete = last })
	return nil
}

// refetchUndecided fetches the ballots that a participating node lacks in layers that votes do not decide.
func (s *Syncer) refetchUndecided(ctx context.Context, p catchup.Progress) {
	after, last := s.undecided.Next(p)
	if after >= last {
		return
	}
	w, err := s.listWindow(ctx, after, last)
	if err == nil {
		err = s.fetchWindow(ctx, w)
	}
	if err != nil {
		s.deps.Log.Debug("listing undecided layers failed", telemetry.KeyErr, err)
	}
}

// span has the layers after one, up to another.
type span struct{ after, last wire.LayerID }

// spanOf returns the layers after one that are fetched together, at most to end.
func spanOf(after, end wire.LayerID) span { return span{after, min(after+windowLayers, end)} }

func (s span) String() string { return fmt.Sprintf("layers %s to %s", s.after+1, s.last) }
