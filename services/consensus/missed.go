package consensus

import (
	"cmp"
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/wire"
)

// missedDuty returns why another replica would probably do better as the leader. Peers that fail are no reason:
// the steps of a leader then still end in time.
func (l *candidate) missedDuty() error {
	if err := l.deps.Bus.Work().Overdue(lease.Overdue); err != nil {
		return err
	}
	if t := l.leadership.Load(); t != nil {
		return cmp.Or(t.syncView.CheckClock(), t.checkBootstrap())
	}
	return nil
}

var errNoBootstrap = errors.New("the next layer has no beacon, and this replica cannot poll the bootstrap server")

// checkBootstrap fails if the node is about to lose an epoch, for lack of a document that another replica may reach.
func (t *leadership) checkBootstrap() error {
	if t.isBootstrapFailing() && t.needsBeacon.Load() {
		return errNoBootstrap
	}
	return nil
}

func (t *leadership) isBootstrapFailing() bool {
	updates := t.updates.Load()
	return updates != nil && updates.IsFailing()
}

// noteMissingBeacon prepares checkBootstrap, which must not wait for the engine.
func (t *leadership) noteMissingBeacon(layer wire.LayerID) {
	next := layer + 1
	_, known := t.engine.BeaconOf(t.cfg.Network.Epoch(next))
	votesNext := t.synced.Load() && next > t.cfg.Network.EffectiveGenesis()
	t.needsBeacon.Store(votesNext && !known)
}

// beginStep watches one step of the leader's actors, until end is called. A step may wait for signatures until hare's
// preround. If it takes a third of a layer, a successor can still be in time for the next layer.
func (t *leadership) beginStep(name string) (end func()) {
	params := &t.cfg.Network
	preround := params.Preround(t.calendar.LayerAt(t.clock.Now()))
	return t.deps.Bus.Work().Begin(name, max(preround, params.LayerDuration/3))
}

// drainWhenSucceeded leaves the queue groups as soon as another process has the lease, unless stop was called. The
// successor must get all requests, also if a duty of this process hangs and so never lets it drain in order.
func drainWhenSucceeded(leading context.Context, subs []*bus.Subscription) (stop func() bool) {
	return context.AfterFunc(leading, func() {
		if errors.Is(context.Cause(leading), lease.ErrLost) {
			bus.DrainAll(subs)
		}
	})
}
