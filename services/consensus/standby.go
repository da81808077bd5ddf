package consensus

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
)

// standbyPoll is how often a process checks whether it has become a standby. That needs no I/O.
const standbyPoll = 250 * time.Millisecond

// standby has the index of ATXs in memory while another process leads. Loading it is most of a start
// in a large network, and would make a failover too late for hare's preround.
type standby struct {
	*candidate
	group *actor.Group
	index *engine.Index
}

// start loads the index and updates it, until stop or the end of ctx.
func (s *standby) start(ctx context.Context) {
	s.group, ctx = actor.NewGroup(ctx)
	s.group.Spawn(func() {
		for pause := standbyPoll; actor.Sleep(ctx, pause) == nil; {
			if s.election.Ready() != nil { // it has not lost an election yet
				continue
			}
			pause = s.cfg.FollowEvery
			health.Report(ctx, s.deps.Log, "loading ATXs for a failover", s.update(ctx))
		}
	})
}

func (s *standby) update(ctx context.Context) error {
	// A standby only reads, so it needs neither a fence nor an outbox.
	tables := db.Postgres(s.deps.DB, nil, nil)
	if s.index == nil {
		index, err := engine.NewIndex(ctx, tables, hashSeed(), s.costs)
		if err != nil {
			return err
		}
		s.index = index
	}
	return s.index.CoverStart(ctx, tables, &s.cfg.Network, s.deps.Now())
}

// stop returns what is loaded, once; nil if there is nothing.
func (s *standby) stop() *engine.Index {
	s.group.Stop()
	index := s.index
	s.index = nil
	return index
}
