package smeshing

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/missed"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// settlingLayers is how long after a deadline the missed ATXs are recorded. A worker that gives up a challenge shows
// its next step in the following layer.
const settlingLayers = 2

// followMissedATXs records the missed ATXs after each deadline, and after a worker has given up, until ctx ends.
func (s *Smesher) followMissedATXs(ctx context.Context, node *missed.Node) {
	settling := settlingLayers * s.cfg.Network.LayerDuration
	for recorded := node.Started; ctx.Err() == nil; {
		_ = s.deps.Clock.Until(ctx, node.NextDeadline(recorded), s.gaveUp.C()) // the next call checks ctx
		recorded = s.now()
		if s.deps.Clock.Sleep(ctx, recorded.Add(settling)) == nil {
			s.recordMissedATXs(ctx, node)
		}
	}
}

// recordMissedATXs stores the cause of each ATX that was missed since the last call. Each replica does that for all
// identities, and the first cause stays.
func (s *Smesher) recordMissedATXs(ctx context.Context, node *missed.Node) {
	err := s.saveMissedATXs(ctx, node, s.now())
	health.Report(ctx, s.deps.Log, "recording missed ATXs", err)
	if err != nil {
		s.gaveUp.Notify()
	}
}

func (s *Smesher) saveMissedATXs(ctx context.Context, node *missed.Node, now time.Time) error {
	found, err := node.Find(ctx, s.deps.DB, now)
	if err != nil {
		return err
	}
	return store.Exec(ctx, s.deps.DB, statement("save_missed_atxs"), pgx.StrictNamedArgs{
		"node_ids":       slicesx.Map(found, func(m *read.MissedATX) []byte { return m.Node[:] }),
		"publish_epochs": slicesx.Map(found, func(m *read.MissedATX) int64 { return int64(m.Publish) }),
		"causes":         slicesx.Map(found, func(m *read.MissedATX) string { return string(m.Cause) }),
		"next_epoch":     s.calendar.EpochAt(now) + 1,
	})
}
