package budget

import (
	"context"
	"slices"
	"sync"
	"time"
)

// usageWindow is how long, at least, the CPU time of a client counts.
const usageWindow = time.Minute

// methodWeight is by how many times the usual duration of its method a call is delayed
// behind later ones: more than there are clients that wait with large calls.
const methodWeight = 1000

// maxMethods is far above the number of real ones. Clients can invent others.
const maxMethods = 1024

// lightTurn is the longest turn that counts as small, whatever its method.
const lightTurn = 10 * time.Millisecond

// smallCall is the usual duration up to which a method's calls may have the last turn. They would
// otherwise wait for a large call, which takes seconds while the processor has other work.
const smallCall = 5 * lightTurn

// scheduler gives fair turns to the calls that compute: the client that waits longest
// since its last turn is next. A call is delayed by the recent CPU time of its
// client and by the cost of its method, so that small calls do not wait for large ones. A
// call that has had a turn does not queue behind new calls again.
type scheduler struct {
	mu sync.Mutex
	// free turns, with the last one, which is for small calls.
	free int
	// waiting has the calls of each kind, in order of arrival.
	waiting map[kind][]*waiter
	// recent has the usage of clients since the time in since. before has their usage in the period
	// before it.
	recent, before map[Client]usage
	since          time.Time
	// usualDuration is the usual duration of a method's turns, if they are not light.
	usualDuration map[string]time.Duration
}

// usage is the CPU time of a client until its last turn.
type usage struct {
	time time.Duration
	last time.Time
}

// kind has the properties of a call that the scheduler considers.
type kind struct {
	client Client
	method string
	// hadTurn reports whether it has had a turn.
	hadTurn bool
}

type waiter struct {
	turn  chan struct{} // closed when it has one
	since time.Time
}

// newScheduler returns a scheduler that lets n calls compute, and a small one beside them.
func newScheduler(n int) *scheduler {
	return &scheduler{
		free: n + 1, waiting: make(map[kind][]*waiter), recent: make(map[Client]usage), since: time.Now(),
		usualDuration: make(map[string]time.Duration),
	}
}

// acquire waits for a turn, for a call that arrived at the time in since. It returns
// false if ctx ended first.
func (s *scheduler) acquire(ctx context.Context, k kind, since time.Time) bool {
	w := s.enter(k, since)
	if w == nil {
		return true
	}
	select {
	case <-w.turn:
		return true
	case <-ctx.Done():
		return !s.leave(k, w)
	}
}

// enter returns nil if a turn is free.
func (s *scheduler) enter(k kind, since time.Time) *waiter {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasFreeTurn(k) {
		s.free--
		return nil
	}
	w := &waiter{make(chan struct{}), since}
	s.waiting[k] = append(s.waiting[k], w)
	return w
}

// hasFreeTurn reports whether a turn is free for the call. The last turn is reserved for small calls.
func (s *scheduler) hasFreeTurn(k kind) bool {
	if s.free == 1 {
		return s.usualDuration[k.method] <= smallCall
	}
	return s.free > 1
}

// leave returns false if the call got its turn at the same moment.
func (s *scheduler) leave(k kind, w *waiter) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.waiting[k], w)
	if i >= 0 {
		s.remove(k, i)
	}
	return i >= 0
}

func (s *scheduler) remove(k kind, i int) {
	s.waiting[k] = slices.Delete(s.waiting[k], i, i+1)
	if len(s.waiting[k]) == 0 {
		delete(s.waiting, k)
	}
}

// release passes a turn to the next call, after it was used for some time.
func (s *scheduler) release(k kind, used time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chargeTurn(k, used)
	s.free++
	for next, ok := s.next(); ok; next, ok = s.next() {
		s.free--
		close(s.waiting[next][0].turn)
		s.remove(next, 0)
	}
}

// chargeTurn charges the duration of a turn to its client and to its method.
func (s *scheduler) chargeTurn(k kind, used time.Duration) {
	now := time.Now()
	if now.Sub(s.since) > usageWindow {
		s.before = s.recent
		s.recent = make(map[Client]usage)
		s.since = now
	}
	s.recent[k.client] = usage{time: s.recent[k.client].time + used, last: now}
	s.adjustUsual(k.method, used)
}

// adjustUsual updates the estimate of how long a method's turns take. A longer turn raises it by half, and any other
// turn lowers it by a twentieth, so it settles where one turn in nine exceeds it. Many small calls therefore do not
// hide a few large calls, and a small call that the machine delays now and then does not count as large.
func (s *scheduler) adjustUsual(method string, used time.Duration) {
	if len(s.usualDuration) >= maxMethods {
		clear(s.usualDuration)
	}
	usual := max(s.usualDuration[method], lightTurn)
	switch {
	case used > usual:
		s.usualDuration[method] = usual * 3 / 2
	case usual > lightTurn:
		s.usualDuration[method] = usual * 19 / 20
	default: // light methods have no entry
		delete(s.usualDuration, method)
	}
}

// next returns the kind whose oldest call gets the next turn. found is false if no turn is free for any waiting call.
func (s *scheduler) next() (next kind, found bool) {
	var earliest time.Time
	for k, calls := range s.waiting {
		if !s.hasFreeTurn(k) {
			continue
		}
		if arrival := s.virtualArrival(k, calls[0]); !found || arrival.Before(earliest) {
			next = k
			earliest = arrival
			found = true
		}
	}
	return next, found
}

// virtualArrival is the time by which waiting calls are ordered: the call's arrival, with penalties for its client's
// recent CPU time and for the cost of its method. A new call has not arrived before its client's last turn.
func (s *scheduler) virtualArrival(k kind, call *waiter) time.Time {
	arrival := call.since
	if lastTurn := s.recent[k.client].last; !k.hadTurn && lastTurn.After(arrival) {
		arrival = lastTurn
	}
	clientPenalty := s.recent[k.client].time + s.before[k.client].time
	methodPenalty := methodWeight * s.usualDuration[k.method]
	return arrival.Add(clientPenalty + methodPenalty)
}
