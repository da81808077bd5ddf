package consensus

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
)

// Leading reports whether this process is the leader.
func (s *Service) Leading() bool { return s.candidate != nil && s.candidate.leadership.Load() != nil }

// Engine returns that of a service that runs.
func (s *Service) Engine() *engine.Engine { return s.engine.Load() }

// RenewEvery makes a service that does not run yet renew and request its lease more often than the TTL implies.
func (s *Service) RenewEvery(interval time.Duration) error {
	cfg := lease.Config{Process: s.cfg.Process, RenewInterval: interval, Able: s.deps.Bus.Ready}
	holder, err := lease.New(s.deps.DB, cfg, s.deps.Log)
	if err != nil {
		return err
	}
	s.candidate.election = lease.NewElection(holder, leaseName)
	return nil
}
