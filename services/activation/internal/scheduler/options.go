package scheduler

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
)

func (s *Scheduler) configureIdentity(ctx context.Context, r contract.ConfigureIdentityRequest) (contract.None, error) {
	if !s.deps.Keys.HasKey(r.Node) {
		return contract.None{}, bus.Errorf(bus.NotFound, "identity %s has no key on this node", r.Node)
	}
	if err := s.CheckOptions(&r.Options); err != nil {
		return contract.None{}, err
	}
	return contract.None{}, s.SaveOptions(ctx, r.Node, s.deps.Keys.Name(r.Node), &r.Options)
}

// CheckOptions implements keys.Scheduler.
func (s *Scheduler) CheckOptions(o *contract.IdentityOptions) error {
	switch {
	case o == nil:
		return nil
	case o.Units > 0 && s.smesher == nil:
		return bus.Errorf(bus.BadRequest, "no PoST provider configured: post-init-keys must not be empty")
	case o.Coinbase != nil && address.IsEmpty(*o.Coinbase):
		return bus.Errorf(bus.BadRequest, "the coinbase is the zero address, so rewards would be lost")
	case o.Schedule != "" && !schedule.ValidName(o.Schedule): // one that was removed must not block other options
		return bus.Errorf(bus.BadRequest, "%.50q is not a schedule name", o.Schedule)
	case !contract.ValidPlacement(o.Placement):
		return bus.Errorf(bus.BadRequest, "placement %.80q, expected WORKER, DISK or WORKER:DISK", o.Placement)
	}
	return s.checkData(&contract.DataOptions{Units: o.Units})
}

// SaveOptions implements keys.Scheduler.
func (s *Scheduler) SaveOptions(
	ctx context.Context, id wire.NodeID, keyFile string, o *contract.IdentityOptions,
) error {
	if o == nil {
		return nil
	}
	if err := s.tasks.WithdrawRestored(ctx); err != nil {
		return err
	}
	if err := s.coinbases.Sync(ctx); err != nil { // the change must be later than all in the file
		return err
	}
	restart, err := settings.SaveIdentity(ctx, s.deps.DB, id, keyFile, o)
	if restart {
		s.StopWorkers(ctx, []wire.NodeID{id}) // its lease is held, so another worker starts
	}
	if err != nil {
		return err
	}
	s.changes.Notify()
	return errors.Join(s.coinbases.Sync(ctx), s.schedules.SaveOption(ctx, id, o.Schedule))
}
