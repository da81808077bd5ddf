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

// ahead is the number of layers that are fetched, and then processed, together.
const ahead = 64

// completeLayers fetches the ballots of all layers before the current one. While some layers are
// fetched, those after them are listed and those before them are processed, so that consensus does not
// have the ballots of years in memory.
func (s *Syncer) completeLayers(ctx context.Context, p *catchup.Progress) error {
	after := p.LastSynced
	end := max(p.Current, 1) - 1
	var listed *window
	for due := after >= end; due || listed != nil || after < end; {
		var next *window
		var errList, errFill, errProcess error
		var stages actor.Group
		if after < end {
			stages.Spawn(func() { next, errList = s.listWindow(ctx, after, end) })
		}
		if listed != nil {
			stages.Spawn(func() { errFill = s.fill(ctx, listed) })
		}
		if due {
			errProcess = s.process(ctx, p)
		}
		stages.Join()
		if listed != nil && s.cfg.Network.Epoch(listed.last)+1 < s.cfg.Network.Epoch(p.Current) {
			// The votes of more recent ballots still count, and peers have all that those depend on.
			errFill = s.persevere(errFill)
		}
		if due = listed != nil && errFill == nil; due {
			p.LastSynced = listed.last
			s.update(func() { s.complete = listed.last })
		}
		if err := errors.Join(errList, errFill, errProcess); err != nil {
			return err
		}
		listed = next
		if next != nil {
			after = next.last
		}
	}
	return nil
}

// review fetches the ballots that a participating node lacks in layers that votes do not decide.
func (s *Syncer) review(ctx context.Context, p catchup.Progress) {
	after, last := s.undecided.Next(p)
	if after >= last {
		return
	}
	w, err := s.listWindow(ctx, after, last)
	if err == nil {
		err = s.fill(ctx, w)
	}
	if err != nil {
		s.deps.Log.Debug("listing undecided layers failed", telemetry.KeyErr, err)
	}
}

// span has the layers after one, up to another.
type span struct{ after, last wire.LayerID }

// spanOf returns the layers after one that are fetched together, at most to end.
func spanOf(after, end wire.LayerID) span { return span{after, min(after+ahead, end)} }

func (s span) String() string { return fmt.Sprintf("layers %s to %s", s.after+1, s.last) }
