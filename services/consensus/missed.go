package consensus

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
)

// missedDuty returns why another replica would probably do better as the leader. A fault of the network is no reason:
// the steps of a leader then still end in time.
func (l *candidate) missedDuty() error {
	if err := l.deps.Bus.Work().Overdue(lease.Overdue); err != nil {
		return err
	}
	if t := l.leadership.Load(); t != nil {
		return t.syncView.CheckClock()
	}
	return nil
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
