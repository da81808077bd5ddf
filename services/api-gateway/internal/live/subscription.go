package live

import (
	"context"
	"fmt"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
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
	overflow    *Overflow
}

// Close ends the subscription. It may be called more than once.
func (s *Subscription) Close() { s.hub.remove(s) }

// push queues a matching event. If its kind then has more items than its limit, the subscription overflows for good,
// and drops its queue. But the only queued event of a kind may have any size.
func (s *Subscription) push(e Event) {
	if s.match != nil && !s.match(e) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.overflow != nil {
		return
	}
	kind := e.Kind()
	items := e.Items()
	if s.queuedItems[kind] > 0 && s.queuedItems[kind]+items > s.limit[kind] {
		s.overflow = &Overflow{kind}
		s.queue = nil
		s.head = 0
	} else {
		s.queuedItems[kind] += items
		s.queue = append(s.queue, e)
	}
	s.ready.Notify()
}

// Poll removes and returns the next event, if there is one.
func (s *Subscription) Poll() (Event, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.overflow != nil {
		return nil, false, s.overflow
	}
	if s.head == len(s.queue) {
		return nil, false, nil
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

// Next waits for an event and removes it. The error is an Overflow, or the error of ctx.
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
