package consensus

import (
	"context"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/blocks"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
	"github.com/smeshery/smeshery/services/consensus/internal/proposing"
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
}

func newCandidate(s *Service) (*candidate, error) {
	l := &candidate{Service: s, metrics: metrics{
		duties: newDuties(s.deps.Registry),
		beacon: beacons.NewMetrics(s.deps.Registry), proposals: proposing.NewMetrics(s.deps.Registry),
		hare: hare.NewMetrics(s.deps.Registry), blocks: blocks.NewMetrics(s.deps.Registry),
	}}
	cfg := lease.Config{
		Replica: s.cfg.Replica, ExclusiveID: s.cfg.ExclusiveID, TTL: s.cfg.LeaseTTL, Registry: s.deps.Registry,
	}
	holder, err := lease.New(s.deps.DB, cfg, s.deps.Log)
	if err != nil {
		return nil, err
	}
	l.election = lease.NewElection(holder, leaseName)
	l.relay, err = outbox.New(s.deps.DB, s.deps.Bus, s.cfg.Outbox, s.deps.Log, s.deps.Registry)
	return l, err
}

// runElection leads in each term of this process, until ctx ends.
func (l *candidate) runElection(ctx context.Context) error {
	if err := store.Check(ctx, l.deps.DB, Schema()); err != nil {
		return err
	}
	return l.election.Run(ctx, func(ctx context.Context, term lease.Leadership) error {
		err := l.lead(ctx, term)
		if fatal(err) {
			return lease.Permanent(err)
		}
		return err
	})
}
