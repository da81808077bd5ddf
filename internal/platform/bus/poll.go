package bus

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Polled has the latest reply of an endpoint that Poll polls.
type Polled[Rep any] struct {
	latest atomic.Pointer[Rep]
	first  chan struct{} // closed with the first reply
}

// Latest returns the latest reply; false if there was none yet.
func (p *Polled[Rep]) Latest() (rep Rep, ok bool) {
	if latest := p.latest.Load(); latest != nil {
		return *latest, true
	}
	return rep, false
}

// Wait returns after the first reply, or when ctx ends.
func (p *Polled[Rep]) Wait(ctx context.Context) {
	select {
	case <-p.first:
	case <-ctx.Done():
	}
}

// firstPolls is the interval until the first reply, for which the caller may wait.
const firstPolls = 100 * time.Millisecond

// Poll polls an endpoint, immediately and then every interval, until ctx ends. While the
// service is unavailable, the latest reply stays.
func Poll[Rep any](
	ctx context.Context, c *Conn, e contract.Endpoint[contract.None, Rep], interval time.Duration,
) *Polled[Rep] {
	p := &Polled[Rep]{first: make(chan struct{})}
	_ = actor.NewSupervisor(actor.DefaultBackoff(), c.log, nil).Go(ctx, "poll", func(ctx context.Context) error {
		for ctx.Err() == nil {
			request, cancel := context.WithTimeout(ctx, max(interval, time.Second))
			rep, err := Request(request, c, e, contract.None{})
			cancel()
			known := p.latest.Load() != nil
			if err == nil {
				p.latest.Store(&rep)
			}
			wait := interval
			switch {
			case !known && err == nil:
				close(p.first)
			case !known:
				wait = min(interval, firstPolls)
			}
			_ = actor.Sleep(ctx, wait)
		}
		return nil
	})
	return p
}
