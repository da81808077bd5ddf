package actor

import (
	"context"
	"math"
	"sync"
	"time"
)

// Never is the interval of a loop that only notifications wake.
const Never time.Duration = math.MaxInt64

// Signal wakes one goroutine. It keeps one notification, so none is lost while that goroutine works, and many count
// as one. The zero value is ready for use.
type Signal struct {
	once sync.Once
	c    chan struct{}
}

func (s *Signal) channel() chan struct{} {
	s.once.Do(func() { s.c = make(chan struct{}, 1) })
	return s.c
}

// Notify never blocks.
func (s *Signal) Notify() {
	select {
	case s.channel() <- struct{}{}:
	default:
	}
}

// C receives the notification, for a goroutine that also waits for something else.
func (s *Signal) C() <-chan struct{} { return s.channel() }

// Sleep returns nil on a notification or after d, and the cause of ctx's end before. It is for pauses that vary.
func (s *Signal) Sleep(ctx context.Context, d time.Duration) error { return sleep(ctx, d, s.C()) }

// Every is the loop of an actor. Its body runs at once, and again on a notification, or when the interval has passed
// since it last began, until ctx ends:
//
//	for range changed.Every(ctx, time.Minute) { … }
func (s *Signal) Every(ctx context.Context, interval time.Duration) func(body func() bool) {
	return s.EveryVarying(ctx, func() time.Duration { return interval })
}

// EveryVarying is Every with an interval that is computed after each round.
func (s *Signal) EveryVarying(ctx context.Context, interval func() time.Duration) func(body func() bool) {
	return func(body func() bool) {
		for began := time.Now(); ctx.Err() == nil && body(); began = time.Now() {
			_ = s.Sleep(ctx, OnBeat(began, interval())-time.Since(began))
		}
	}
}

// OnBeat shortens a pause of whole seconds by less than one, so that it ends together with the others of the process.
// To wake an idle process costs more than most loops do. The beat is between two seconds, where no layer begins.
func OnBeat(from time.Time, pause time.Duration) time.Duration {
	const beat, early = time.Second / 2, time.Millisecond // a timer may fire just before the wall clock's beat
	if pause%time.Second != 0 {
		return pause
	}
	return pause + early - (time.Duration(from.Nanosecond())+beat+early)%time.Second
}

// Every is Signal.Every without notifications.
func Every(ctx context.Context, interval time.Duration) func(body func() bool) {
	return new(Signal).Every(ctx, interval)
}

// Sleep returns nil after d, or the cause of ctx's end before. To wait for a time of the protocol, use clock.Clock.
func Sleep(ctx context.Context, d time.Duration) error { return sleep(ctx, d, nil) }

func sleep(ctx context.Context, d time.Duration, notified <-chan struct{}) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-notified:
	case <-timer.C:
	}
	return context.Cause(ctx)
}
