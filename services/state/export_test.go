package state

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/lease"
)

// RenewEvery makes a service that does not run yet renew and request its lease more often than the TTL implies.
func (s *Service) RenewEvery(interval time.Duration) error {
	cfg := lease.Config{Process: s.cfg.Process, RenewInterval: interval, Able: s.deps.Bus.Ready}
	holder, err := lease.New(s.deps.DB, cfg, s.deps.Log)
	if err != nil {
		return err
	}
	s.election = lease.NewElection(holder, writer)
	return nil
}
