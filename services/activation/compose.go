package activation

import (
	"cmp"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/services/activation/internal/keys"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler"
	"github.com/smeshery/smeshery/services/activation/internal/validator"
)

// compose creates the parts of the service. Each depends only on those before it.
func (s *Service) compose() (err error) {
	cfg := &s.cfg
	deps := &s.deps
	shared := metrics.New(deps.Registry)
	s.viewGossip()
	s.outbox = outbox.New(deps.DB, deps.Bus, outboxPollInterval(cfg), deps.Log, deps.Registry)
	s.keyring, err = keys.NewKeyring(cfg, keys.Deps{
		DB: deps.DB, Bus: deps.Bus, Log: deps.Log, Registry: deps.Registry, Metrics: shared, Now: deps.Now,
		HasCurrentATXs: s.hasCurrentATXs, HasEvidence: s.hasEvidence, CannotWork: s.cannotWork,
		NotifyOutbox: s.outbox.Notify,
	})
	if err != nil {
		return err
	}
	s.validator, err = validator.New(cfg, validator.Deps{
		DB: deps.DB, Bus: deps.Bus, Log: deps.Log, Metrics: shared, Now: deps.Now,
		Keys: s.keyring, Listening: s.listening, NotifyOutbox: s.outbox.Notify,
		Received: deps.Received, Pow: deps.Pow, Proving: deps.Proving,
	})
	if err != nil {
		return err
	}
	s.scheduler, err = scheduler.New(cfg, scheduler.Deps{
		DB: deps.DB, Bus: deps.Bus, Log: deps.Log, Registry: deps.Registry,
		Clock: clock.Clock{Now: deps.Now, Timer: deps.Timer},
		Keys:  s.keyring, Intake: s.validator.Intake(), Posts: s.validator.Posts(),
		Synced: s.synced, HasCurrentATXs: s.hasCurrentATXs, NotifyOutbox: s.outbox.Notify,
		AwaitsEvidence: s.awaitsEvidence, IsAlone: s.isAlone, IsCutOff: deps.IsCutOff,
		Queue:        cmp.Or(deps.Queue, workqueue.NewLocal()),
		ClockWrong:   func() bool { return s.gossip.Status().ClockOffset != 0 },
		ClockDoubted: func() bool { return s.gossip.Status().ClockDoubted },
	})
	if err != nil {
		return err
	}
	s.holder = keys.NewHolder(s.keyring, s.scheduler)
	return nil
}

// viewGossip creates the view of gossip's status. A service that replays history is always synced.
func (s *Service) viewGossip() {
	s.gossip = syncview.New(s.deps.Now)
	if !s.cfg.Live {
		s.gossip.Set(contract.GossipReply{Synced: true, Listed: true, Evidence: contract.EvidenceFound})
	}
	metric.GaugeFunc(s.deps.Registry,
		"smeshery_activation_clock_offset_seconds", syncview.OffsetHelp,
		func() float64 { return s.gossip.Offset().Seconds() })
}

// outboxPollInterval is how often to look for rows in the outbox that another replica has left.
func outboxPollInterval(c *Config) time.Duration {
	if c.ExclusiveID != "" {
		return contract.RepairInterval(c.Network.LayerDuration)
	}
	return c.TTL() / 2
}
