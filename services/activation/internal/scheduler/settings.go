package scheduler

import (
	"cmp"
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
)

// configuredSettings returns the settings that hold unless an operator sets others.
func (s *Scheduler) configuredSettings() contract.SmeshingRequest {
	on := !s.cfg.Off || s.supervised() == nil
	return contract.SmeshingRequest{
		Smeshing: &on, Coinbase: &s.cfg.Coinbase, Data: &contract.DataOptions{Units: s.cfg.Units},
	}
}

// restoreSettings applies what operators set before this start, unless the configuration was
// changed since.
func (s *Scheduler) restoreSettings(ctx context.Context) error {
	if s.smesher == nil {
		return nil
	}
	configured := s.configuredSettings()
	if s.cfg.Off && s.supervised() == nil {
		// The configured value depends on local.key, which this replica may yet copy from another replica. So it is
		// left out of the comparison.
		configured.Smeshing = nil
	}
	if s.cfg.Coinbase == (wire.Address{}) {
		configured.Coinbase = nil // a configuration without a coinbase has chosen no other one
	}
	if err := s.coinbases.Sync(ctx); err != nil {
		return err
	}
	old, err := settings.Expire(ctx, s.deps.DB, configured)
	if err != nil {
		return err
	}
	if len(old) > 0 {
		s.deps.Log.Info("settings replaced by newer configuration", "settings", old)
	}
	if err := s.applySettings(ctx); err != nil {
		return err
	}
	if s.isSmeshing() {
		return nil
	}
	s.deps.Log.Warn("smeshing stopped; start it with StartSmeshing of the private API")
	stopped := s.deps.Keys.All()
	if id := s.supervised(); id != nil && s.smesher.IsSupervisedPaused() {
		stopped = []wire.NodeID{*id}
	}
	return s.smesher.MarkStopped(ctx, stopped)
}

// followSettings applies the stored settings, which another process may have written, until ctx ends.
func (s *Scheduler) followSettings(ctx context.Context) error {
	interval := s.cfg.TTL() / 5
	if s.cfg.ExclusiveID != "" {
		interval = contract.RepairInterval(s.cfg.Network.LayerDuration)
	}
	for range s.cfg.LeaseTimer().Every(ctx, interval) {
		health.Report(ctx, s.deps.Log, "updating smeshing settings", s.applySettings(ctx))
	}
	return nil
}

func (s *Scheduler) applySettings(ctx context.Context) error {
	s.settingsMu.Lock()
	defer s.settingsMu.Unlock()
	return s.applySettingsLocked(ctx)
}

// applySettingsLocked gives the Smesher the stored settings, or the configured ones where an operator has set nothing.
func (s *Scheduler) applySettingsLocked(ctx context.Context) error {
	syncErr := s.coinbases.Sync(ctx) // a disk that fails must not keep a new coinbase from taking effect
	return errors.Join(syncErr, s.applyStoredSettings(ctx))
}

func (s *Scheduler) applyStoredSettings(ctx context.Context) error {
	stored, err := settings.Load(ctx, s.deps.DB)
	if err != nil {
		return err
	}
	configured := s.configuredSettings()
	s.smesher.SetCoinbase(*cmp.Or(stored.Coinbase, configured.Coinbase))
	s.smesher.SetDataOptions(*cmp.Or(stored.Data, new(contract.DataOptions)))

	on := *cmp.Or(stored.Smeshing, configured.Smeshing)
	paused := s.smesher.IsSupervisedPaused()
	// Only an operator can stop all identities, or end the pause of the supervised identity.
	needsOperator := paused || !on
	if needsOperator && stored.Smeshing == nil {
		return nil
	}
	if paused || on != s.smesher.Smeshing() { // either choice of the operator ends the pause
		return s.setSmeshing(ctx, on)
	}
	return nil
}

// smeshing stores the requested settings and returns those that hold. A repeat changes nothing.
func (s *Scheduler) smeshing(ctx context.Context, r contract.SmeshingRequest) (contract.SmeshingReply, error) {
	if s.smesher == nil {
		starts := r.Smeshing != nil && *r.Smeshing
		if starts || r.Delete != nil {
			return contract.SmeshingReply{}, bus.Errorf(bus.BadRequest, "no PoST provider configured")
		}
		return contract.SmeshingReply{Coinbase: s.cfg.Coinbase, Supervised: s.supervised()}, nil
	}
	if err := s.setSettings(ctx, r); err != nil {
		return contract.SmeshingReply{}, err
	}
	if r.Delete != nil {
		if err := s.deleteData(ctx, *r.Delete); err != nil {
			return contract.SmeshingReply{}, err
		}
	}
	reply := contract.SmeshingReply{
		Smeshing: s.isSmeshing(), Coinbase: s.smesher.Coinbase(), Supervised: s.supervised(),
	}
	if o := s.smesher.DataOptions(); o != (contract.DataOptions{}) {
		reply.Data = &o
	}
	return reply, nil
}

// setSettings validates, stores and applies the settings of a request, if it has any.
func (s *Scheduler) setSettings(ctx context.Context, r contract.SmeshingRequest) error {
	hasSettings := r.Data != nil || r.Coinbase != nil || r.Smeshing != nil
	if !hasSettings {
		return nil
	}
	if r.Data != nil {
		if err := s.checkData(r.Data); err != nil {
			return err
		}
	}
	s.settingsMu.Lock()
	defer s.settingsMu.Unlock()
	_ = s.coinbases.Sync(ctx) // the change must be later than all in the file; applying it returns a lasting error
	if err := settings.Save(ctx, s.deps.DB, s.configuredSettings(), r); err != nil {
		return err
	}
	return s.applySettingsLocked(ctx)
}

// setSmeshing starts the identity workers, or stops them and cancels their tasks.
func (s *Scheduler) setSmeshing(ctx context.Context, on bool) error {
	if on {
		s.smesher.SetSmeshing(true)
		return nil
	}
	ids := s.smesher.Stop()
	if len(ids) > 0 {
		if err := s.tasks.Cancel(ctx, ids...); err != nil {
			return err
		}
	}
	return s.smesher.MarkStopped(ctx, ids)
}

// isSmeshing reports whether no identity is stopped or held back.
func (s *Scheduler) isSmeshing() bool {
	pauseAffectsNoIdentity := s.smesher.IsSupervisedPaused() && s.supervised() == nil
	return s.smesher.Smeshing() || pauseAffectsNoIdentity
}

// supervised returns the identity whose key file is local.key; nil if there is none.
func (s *Scheduler) supervised() *wire.NodeID {
	for _, id := range s.deps.Keys.All() {
		if s.deps.Keys.Name(id) == keyfile.LocalName {
			return &id
		}
	}
	return nil
}
