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
	stale  actor.Signal  // makes it poll at once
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

const (
	// firstPolls is the interval until the first reply, for which the caller may wait.
	firstPolls = 100 * time.Millisecond
	// pollTimeout bounds a request, and the pause after one that failed.
	pollTimeout = time.Second
	// watchInterval is the time between the polls that repair lost notifications.
	watchInterval = 5 * time.Second
)

// Poll polls an endpoint, immediately and then every interval, until ctx ends. While the
// service is unavailable, the latest reply stays.
func Poll[Rep any](
	ctx context.Context, c *Conn, e contract.Endpoint[contract.None, Rep], interval time.Duration,
) *Polled[Rep] {
	p := newPolled[Rep]()
	p.start(ctx, c, e, interval, func(Rep) {})
	return p
}

// Watch is Poll that also polls at each notification on changes, and calls replied with each reply
// before it polls again. The polls in between repair lost notifications.
func Watch[Rep any](
	ctx context.Context, c *Conn, e contract.Endpoint[contract.None, Rep], changes contract.Topic[contract.None],
	replied func(Rep),
) (*Polled[Rep], error) {
	p := newPolled[Rep]()
	if _, err := Wake(ctx, c, changes, p.stale.Notify); err != nil {
		return nil, err
	}
	p.start(ctx, c, e, watchInterval, replied)
	return p, nil
}

func newPolled[Rep any]() *Polled[Rep] {
	return &Polled[Rep]{first: make(chan struct{})}
}

func (p *Polled[Rep]) start(
	ctx context.Context, c *Conn, e contract.Endpoint[contract.None, Rep], interval time.Duration, replied func(Rep),
) {
	poll := func(ctx context.Context) error {
		for ctx.Err() == nil {
			request, cancel := context.WithTimeout(ctx, pollTimeout)
			rep, err := Request(request, c, e, contract.None{})
			cancel()
			known := p.latest.Load() != nil
			if err == nil {
				replied(rep)
				p.latest.Store(&rep)
			}
			// Polls are more frequent until the first reply, and after an error. The first reply wakes those who wait
			// for it.
			wait := interval
			switch {
			case !known && err == nil:
				close(p.first)
			case !known:
				wait = min(interval, firstPolls)
			case err != nil:
				wait = min(interval, pollTimeout)
			}
			_ = p.stale.Sleep(ctx, actor.OnBeat(time.Now(), wait))
		}
		return nil
	}
	new(actor.Group).Spawn(func() { actor.Supervisor{Log: c.log}.Supervise(ctx, "poll", poll) })
}
