package consensus

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/blocks"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
	"github.com/smeshery/smeshery/services/consensus/internal/proposing"
	"github.com/smeshery/smeshery/services/consensus/internal/publisher"
)

// leaseName is the lease of the leader.
const leaseName = "leader"

// candidate is a live service: a standby until it is elected, then the leader.
type candidate struct {
	*Service
	election   *lease.Election
	relay      *outbox.Relay
	leadership atomic.Pointer[leadership]
	metrics    metrics
}

type metrics struct {
	duties    *duties
	beacon    *beacons.Metrics
	proposals *proposing.Metrics
	hare      *hare.Metrics
	blocks    *blocks.Metrics
	publisher *publisher.Metrics
}

func newCandidate(s *Service) *candidate {
	return &candidate{Service: s, metrics: metrics{
		duties: newDuties(s.deps.Registry), publisher: publisher.NewMetrics(s.deps.Registry),
		beacon: beacons.NewMetrics(s.deps.Registry), proposals: proposing.NewMetrics(s.deps.Registry),
		hare: hare.NewMetrics(s.deps.Registry), blocks: blocks.NewMetrics(s.deps.Registry),
	}}
}

// setUpElection makes the lease and the relay of the outbox, which are in Postgres.
func (l *candidate) setUpElection() error {
	s := l.Service
	cfg := lease.Config{
		Process: s.cfg.Process, Registry: s.deps.Registry,
		Able: s.deps.Bus.Ready, Missed: l.missedDuty, Reluctance: 2 * s.cfg.Network.LayerDuration,
	}
	holder, err := lease.New(s.deps.DB, cfg, s.deps.Log)
	if err != nil {
		return err
	}
	l.election = lease.NewElection(holder, leaseName)
	l.relay = outbox.New(s.deps.DB, s.deps.Bus, s.cfg.FollowEvery, s.deps.Log, s.deps.Registry)
	return nil
}

// runElection leads in each term of this process, until ctx ends.
func (l *candidate) runElection(ctx context.Context) error {
	if err := store.Check(ctx, l.deps.DB, Schema()); err != nil {
		return err
	}
	warm := &standby{candidate: l}
	warm.start(ctx)
	defer warm.stop()
	return l.election.Run(ctx, func(leading context.Context, term lease.Leadership) error {
		// The leader takes over the standby's index of ATXs. After the term, the process is a standby again.
		index := warm.stop()
		defer warm.start(ctx)
		err := l.leadAndRelay(leading, term, index)
		if isPermanent(err) {
			return lease.Permanent(err)
		}
		return err
	})
}

// leadAndRelay leads for a term of the lease, and relays the outbox until the last request is answered.
func (l *candidate) leadAndRelay(ctx context.Context, term lease.Leadership, index *engine.Index) error {
	background, work, ctx := actor.NewBackground(ctx)
	defer background.Stop()
	background.Go(func() error { return l.relay.Run(work) })
	err := l.lead(ctx, Term{
		Number: term.Term, Tables: db.Postgres(l.deps.DB, term.Fence, l.relay.NotifyOfEvents),
		Trusted: term.Trusted, Serving: func(*engine.Engine) { term.Serving() }, Index: index,
	})
	background.Stop()
	err = errors.Join(err, background.Wait())
	flush, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if e := l.relay.Flush(flush); e != nil {
		l.deps.Log.Warn("flushing outbox failed; the next leader publishes the rest", telemetry.KeyErr, e)
	}
	return err
}

// Lead does all that the leader of a live service does, for one term that needs no election, until ctx
// ends. Deps.DB is not used. It is for package consensustest, whose tables are in memory.
func Lead(ctx context.Context, cfg Config, deps Deps, term Term) error {
	s := newService(cfg, deps)
	s.candidate = newCandidate(s)
	return s.candidate.lead(ctx, term)
}
