package live

import (
	"context"
	"fmt"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// Buffer sizes by kind of subscriber, in items (spec 09 §7.1).
const (
	BufferV1    = 65_536
	BufferV2    = 1_024
	BufferUsers = 1_000
)

// Overflow means that the reader of a subscription was too slow.
type Overflow struct{ Kind Kind }

func (e *Overflow) Error() string { return fmt.Sprintf("buffer of kind %d overflowed", e.Kind) }

// ErrInterrupted ends a subscription that may miss events. It is Unavailable, so that the client opens a new stream.
var ErrInterrupted = fmt.Errorf("%w: the stream may miss events; open it again", bus.Unavailable)

// Subscription is the queue of events for a stream. One goroutine reads it.
type Subscription struct {
	hub   *Hub
	limit [kinds]int // 0: not subscribed
	match func(Event) bool
	ready actor.Signal

	mu          sync.Mutex
	queue       []Event
	head        int
	queuedItems [kinds]int
	// err is why no more events are queued: an Overflow or ErrInterrupted.
	err error
}

// Close ends the subscription. It may be called more than once.
func (s *Subscription) Close() { s.hub.remove(s) }

// push queues a matching event. If its kind then has more items than its limit, the subscription overflows for good,
// and drops its queue. But the only queued event of a kind may have any size.
func (s *Subscription) push(e Event) (overflowed bool) {
	if s.match != nil && !s.match(e) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	kind := e.Kind()
	items := e.Items()
	overflowed = s.queuedItems[kind] > 0 && s.queuedItems[kind]+items > s.limit[kind]
	if overflowed {
		s.err = &Overflow{kind}
		s.queue = nil
		s.head = 0
	} else {
		s.queuedItems[kind] += items
		s.queue = append(s.queue, e)
	}
	s.ready.Notify()
	return overflowed
}

// interrupt ends the subscription after the events that it has queued.
func (s *Subscription) interrupt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = ErrInterrupted
	s.ready.Notify()
}

// Poll removes and returns the next event, if there is one.
func (s *Subscription) Poll() (Event, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.head == len(s.queue) {
		return nil, false, s.err
	}
	e := s.queue[s.head]
	s.queue[s.head] = nil
	s.queuedItems[e.Kind()] -= e.Items()
	s.head++
	switch {
	case s.head == len(s.queue):
		s.queue = s.queue[:0]
		s.head = 0
	case s.head >= 1024 && s.head*2 >= len(s.queue): // half of a long queue is consumed, so reclaim that half
		n := copy(s.queue, s.queue[s.head:])
		clear(s.queue[n:])
		s.queue = s.queue[:n]
		s.head = 0
	}
	return e, true, nil
}

// Next waits for an event and removes it. The error is an Overflow, ErrInterrupted, or the error of ctx.
func (s *Subscription) Next(ctx context.Context) (Event, error) {
	for {
		if e, ok, err := s.Poll(); ok || err != nil {
			return e, err
		}
		select {
		case <-s.ready.C():
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
