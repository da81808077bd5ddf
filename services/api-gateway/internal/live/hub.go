package live

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// ringSize is how many past user events a new subscriber gets (spec 09 §8).
const ringSize = 100

// Translate returns the user events for an event, in order; most kinds have none.
type Translate func(ctx context.Context, e contract.Event, body events.Body) ([]*pb.Event, error)

// Deps are the dependencies of a hub. Log may be nil.
type Deps struct {
	// DB is used for reading only.
	DB  store.Querier
	Bus *bus.Conn
	// Poll is the interval at which the feed is read without a notification.
	Poll time.Duration
	// Users translates events for AdminService.EventsStream.
	Users Translate
	Log   *slog.Logger
}

// Hub passes events to subscriptions.
type Hub struct {
	deps  Deps
	log   *slog.Logger
	ready atomic.Bool
	seen  atomic.Uint64

	mu   sync.Mutex
	subs [kinds]map[*Subscription]struct{}
	ring []User // at most ringSize
	// changed is closed and replaced when the feed may have new events.
	changed chan struct{}
}

// New returns a hub. It emits no events until Run is called.
func New(deps Deps) *Hub {
	h := &Hub{deps: deps, log: deps.Log, changed: make(chan struct{})}
	if h.log == nil {
		h.log = slog.New(slog.DiscardHandler)
	}
	for k := range h.subs {
		h.subs[k] = make(map[*Subscription]struct{})
	}
	return h
}

// Ready returns nil once the hub has caught up with the feed.
func (h *Hub) Ready() error {
	if !h.ready.Load() {
		return errors.New("the hub has not caught up with the feed of events")
	}
	return nil
}

// Seen returns the sequence of the last event that was emitted.
func (h *Hub) Seen() uint64 { return h.seen.Load() }

// Subscribe starts a subscription of some kinds, each with a buffer of size items. match
// selects events, and must be fast since Emit calls it; nil selects all.
func (h *Hub) Subscribe(size int, match func(Event) bool, of ...Kind) *Subscription {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.subscribe(size, match, of)
}

// SubscribeUsers starts a subscription of user events, and returns the last ones before
// it.
func (h *Hub) SubscribeUsers() ([]User, *Subscription) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.ring), h.subscribe(BufferUsers, nil, []Kind{KindUsers})
}

func (h *Hub) subscribe(size int, match func(Event) bool, of []Kind) *Subscription {
	s := &Subscription{hub: h, match: match}
	for _, k := range of {
		s.limit[k] = size
		h.subs[k][s] = struct{}{}
	}
	return s
}

func (h *Hub) remove(s *Subscription) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.unsubscribe(s)
}

// unsubscribe is called as soon as a subscription has ended. Its reader may close it much later, because it can be
// waiting for a client that reads nothing.
func (h *Hub) unsubscribe(s *Subscription) {
	for k := range h.subs {
		delete(h.subs[k], s)
	}
}

// Emit passes an event to its subscriptions. It never blocks.
func (h *Hub) Emit(e Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if u, ok := e.(User); ok {
		if len(h.ring) == ringSize {
			h.ring = append(h.ring[:0], h.ring[1:]...)
		}
		h.ring = append(h.ring, u)
	}
	for s := range h.subs[e.Kind()] {
		if overflowed := s.push(e); overflowed {
			h.unsubscribe(s)
		}
	}
}

// interrupt ends the subscriptions that depend on the feed of events.
func (h *Hub) interrupt() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for kind := range kinds {
		if kind == KindErrors { // they come from the log of this process
			continue
		}
		for s := range h.subs[kind] {
			s.interrupt()
			h.unsubscribe(s)
		}
	}
}

// forget drops what the hub has learned from the feed of events, before it replays that.
func (h *Hub) forget() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ring = nil
}

// hasSubscribers reports whether any of the kinds has a subscription.
func (h *Hub) hasSubscribers(of ...Kind) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(of, func(k Kind) bool { return len(h.subs[k]) > 0 })
}

// Subscriptions returns the number of subscriptions that still get events.
func (h *Hub) Subscriptions() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	open := make(map[*Subscription]struct{})
	for k := range h.subs {
		maps.Copy(open, h.subs[k])
	}
	return len(open)
}
